package io.vaultdr.failover;

/** Sends pages to people. */
public interface Pager {
    /**
     * Sends {@code page}. It was accepted for delivery when this returns.
     *
     * @throws io.vaultdr.model.Failure when it was not
     */
    void page(Page page);

    /**
     * How many receivers a page would have. Sends nothing.
     *
     * @throws io.vaultdr.model.Failure when there is no answer
     */
    int receivers();

    /**
     * A page. It holds no secret, because it travels by mail and chat.
     *
     * @param subject what happened, one line of at most 100 characters
     * @param text what was found and what to do
     * @param runbook the name of the runbook section that helps, such as {@code failover-failed}
     */
    record Page(String subject, String text, String runbook) {}
}
