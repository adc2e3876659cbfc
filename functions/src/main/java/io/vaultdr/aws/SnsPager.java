package io.vaultdr.aws;

import io.vaultdr.failover.Pager;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Runbook;

import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sns.SnsClient;

/** Sends pages to an SNS topic. People subscribe to it by mail, chat or their paging service. */
public record SnsPager(SnsClient sns, String topicArn) implements Pager {
    /** SNS refuses subjects of 100 or more characters, with line breaks or with characters that aren't ASCII. */
    private static final int SUBJECT = 99;

    @Override
    public void page(Page page) {
        String subject = page.subject().replaceAll("[^\\x20-\\x7e]", " ");
        try {
            sns.publish(request -> request.topicArn(topicArn)
                    .subject(subject.substring(0, Math.min(SUBJECT, subject.length())))
                    .message(page.text() + "\n\nRunbook: " + Runbook.of(page.runbook()) + "\n"));
        } catch (SdkException e) {
            throw new Failure.OutcomeUnknown("page through " + topicArn, AwsCalls.seen(e),
                    "It will be sent again, so it may arrive twice.", e);
        }
    }

    /**
     * {@inheritDoc} Only confirmed subscriptions count.
     *
     * @see <a href="https://docs.aws.amazon.com/sns/latest/api/API_GetTopicAttributes.html">GetTopicAttributes</a>
     */
    @Override
    public int receivers() {
        return AwsCalls.read("look at " + topicArn,
                () -> Integer.parseInt(sns.getTopicAttributes(request -> request.topicArn(topicArn))
                        .attributes()
                        .getOrDefault("SubscriptionsConfirmed", "0")));
    }
}
