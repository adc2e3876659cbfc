package io.vaultdr.snapshot;

/** Carries a defect of an archive to {@link Archive#check}. Callers of that method never see it. */
final class BadArchiveException extends Exception {
    private final Archive.Reason reason;
    private final String detail;

    BadArchiveException(Archive.Reason reason, String detail) {
        super(detail, null, false, false);
        this.reason = reason;
        this.detail = detail;
    }

    Archive.Reason reason() {
        return reason;
    }

    String detail() {
        return detail;
    }
}
