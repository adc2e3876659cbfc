package io.vaultdr.infra;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.iam.CopyGrants;

import org.junit.jupiter.api.Test;

import java.util.List;

class CopyGrantsTest {
    private static final String ROLE = "arn:aws:iam::111122223333:role/vault-dr-payments-";

    @Test
    void aDrillThatBootsAClusterMayReadArchivesInTheCopysAccount() {
        Config config = Examples.changed("cluster",
                yaml -> yaml.replace("stage: automatic", "stage: automatic\n    copyAccount: '444455556666'"));
        assertEquals(List.of(ROLE + "promote-eu-central-1", ROLE + "drill-cluster-eu-central-1"), restorers(config));
    }

    @Test
    void otherwiseOnlyAPromotionMay() {
        assertEquals(List.of(ROLE + "promote-eu-central-1"), restorers(Examples.apart()));
    }

    private static List<String> restorers(Config config) {
        return CopyGrants.of(config, config.vaults().getFirst()).restorers();
    }
}
