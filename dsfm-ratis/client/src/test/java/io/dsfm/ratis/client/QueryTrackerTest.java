package io.dsfm.ratis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.ClientSession.Verdict;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.Welcome;
import org.junit.jupiter.api.Test;

final class QueryTrackerTest {

    private static final Welcome LEADER = Welcome.getDefaultInstance();

    private final QueryTracker queries = new QueryTracker();

    @Test
    void aQueryThatIsRefusedAsBusyPausesAlone() {
        long refused = send();
        Refusal busy = Refusal.newBuilder()
                .setReason(RefusalReason.BUSY)
                .setCorrelationId(refused)
                .build();

        assertThat(queries.onRefused(busy, 1)).isEqualTo(Verdict.CONTINUE);
        long dueNanos = queries.nextRetryNanos();
        queries.queueRetries(dueNanos - 1);
        assertThat(send()).isNotEqualTo(refused);
        assertThat(queries.next(LEADER, false)).isNull();

        queries.queueRetries(dueNanos);
        assertThat(queries.next(LEADER, false).getCorrelationId()).isEqualTo(refused);
        assertThat(queries.nextRetryNanos()).isEqualTo(ClientClock.NEVER);
    }

    private long send() {
        queries.add(new PendingQuery(new byte[0], "", null, ClientClock.NEVER));
        return queries.next(LEADER, false).getCorrelationId();
    }
}
