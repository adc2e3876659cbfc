package io.vaultdr.model;

import com.fasterxml.jackson.annotation.JsonValue;

/** The steps of a failover, named as their states in the state machine are. */
public enum StepName {
    JUDGE("Judge"), ASK_APPROVAL("AskApproval"), FENCE("Fence"), PROMOTE("Promote"), VERIFY("Verify"),
    REDIRECT_TRAFFIC("RedirectTraffic"), GROW("Grow"), CLOSE_INCIDENT("CloseIncident");

    private final String label;

    StepName(String label) {
        this.label = label;
    }

    @JsonValue
    @Override
    public String toString() {
        return label;
    }
}
