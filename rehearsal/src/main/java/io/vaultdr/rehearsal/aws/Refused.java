package io.vaultdr.rehearsal.aws;

/** A simulated service refuses a request, with the HTTP status and the error code of AWS. */
final class Refused extends RuntimeException {
    final int status;
    private final String code;

    Refused(int status, String code, String message) {
        super(message);
        this.status = status;
        this.code = code;
    }

    /** Auto Scaling's usual error. */
    static Refused invalid(String message) {
        return new Refused(400, "ValidationError", message);
    }

    Gateway.Message answer(Call call) {
        return Gateway.failure(call, status, code, String.valueOf(getMessage()));
    }
}
