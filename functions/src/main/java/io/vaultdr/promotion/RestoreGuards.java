package io.vaultdr.promotion;

import io.vaultdr.recovery.RestoreFit;
import io.vaultdr.recovery.RestoreFit.Mismatch;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.NodeConfiguration;
import io.vaultdr.vault.LeaderFinder.Answer;
import io.vaultdr.vault.LeaderFinder.Finding;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks before a person restores a snapshot into a cluster. A restore into a cluster that serves replaces its data,
 * several blank nodes would end up in different states, and a server that can't open the snapshot would never serve.
 */
public final class RestoreGuards {
    private RestoreGuards() {}

    /**
     * Why the snapshot must not be restored now; empty if it may.
     *
     * @param edition which server the cluster runs, {@code openbao} or {@code vault}
     * @param nodes what each node answered
     * @param blank how the blank node is configured
     */
    public static List<String> refusals(Manifest snapshot, String edition, Finding nodes, NodeConfiguration blank) {
        List<String> refusals = new ArrayList<>(nodes(nodes));
        if (!snapshot.needs().edition().equals(edition)) {
            refusals.add("The snapshot is from " + snapshot.needs().edition() + " and the cluster runs " + edition
                    + ". Restore it into a cluster of the same edition.");
        }
        RestoreFit.refusal(snapshot.needs(), blank).map(Mismatch::sentence).ifPresent(refusals::add);
        return List.copyOf(refusals);
    }

    private static List<String> nodes(Finding nodes) {
        if (nodes instanceof Finding.Active active) {
            return List.of("Node " + active.node().address()
                    + " is active, so the cluster serves. Stop all of its servers, and wipe "
                    + "the one that you want to restore into.");
        }
        List<Answer> answers = ((Finding.NoneActive) nodes).answers();
        List<URI> blank = nodes.blankNodes();
        List<String> refusals = new ArrayList<>();
        if (blank.isEmpty()) {
            refusals.add("No node is blank (501): " + nodes + ". Start one server without data.");
        }
        if (blank.size() > 1) {
            refusals.add(
                    blank.size() + " nodes are blank (" + String.join(", ", blank.stream().map(URI::toString).toList())
                            + "), but only one may be. Stop the servers of the others. They join after the restore.");
        }
        answers.stream()
                .filter(answer -> answer.status().isPresent() && !answer.blank())
                .map(answer -> "Node " + answer + ": stop its server, and wipe it before it joins again.")
                .forEach(refusals::add);
        return refusals;
    }
}
