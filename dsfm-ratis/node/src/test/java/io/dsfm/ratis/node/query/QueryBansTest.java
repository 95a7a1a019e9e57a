package io.dsfm.ratis.node.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.node.instance.IdleInstance;
import io.dsfm.ratis.node.instance.Instance;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The refusals after an endless query, by docs/concepts/variants.md. Without a text format, all queries have one type. */
final class QueryBansTest {

    private static final byte[] QUERY = {1};
    private static final byte[] OTHER = {2};

    @TempDir
    private Path directory;

    private long nowNanos;
    private final QueryBans bans = new QueryBans(() -> nowNanos);
    private Instance instance;

    @BeforeEach
    void createInstance() throws Exception {
        instance = new IdleInstance(directory, "first", Duration.ZERO).instance();
    }

    @Test
    void refusesOnlyThatQueryOnThatVariant() throws Exception {
        Instance second = new IdleInstance(directory, "second", Duration.ZERO).instance();
        bans.onAbandoned(instance, QUERY, () -> false);

        assertThat(bans.refusal(instance, QUERY)).isNotNull();
        assertThat(bans.refusal(instance, OTHER)).isNull();
        assertThat(bans.refusal(second, QUERY)).isNull();
    }

    @Test
    void neverRefusesTheReadsThatDeliverCalls() {
        byte[] outbox = "\n\7$Outbox".getBytes(StandardCharsets.US_ASCII); // field 1, of 7 bytes
        bans.onAbandoned(instance, outbox, () -> false);

        assertThat(bans.refusal(instance, outbox)).isNull();
    }

    @Test
    void threeDifferentQueriesBanTheirType() {
        bans.onAbandoned(instance, new byte[] {10}, () -> false);
        bans.onAbandoned(instance, new byte[] {11}, () -> false);
        bans.onAbandoned(instance, new byte[] {11}, () -> false);
        assertThat(bans.refusal(instance, OTHER)).isNull();

        bans.onAbandoned(instance, new byte[] {12}, () -> false);
        assertThat(bans.refusal(instance, OTHER)).contains("3 of its type");
    }

    @Test
    void aBanEndsTenMinutesAfterTheThread() {
        long threadEndNanos = TimeUnit.HOURS.toNanos(1);
        bans.onAbandoned(instance, QUERY, () -> nowNanos < threadEndNanos);

        for (int minute = 1; minute <= 70; minute++) {
            nowNanos = TimeUnit.MINUTES.toNanos(minute);
            bans.renewOwn();
            assertThat(bans.refusal(instance, QUERY)).as("minute %d", minute).isNotNull();
        }
        nowNanos++;
        assertThat(bans.refusal(instance, QUERY)).isNull();
    }

    @Test
    void aQueryMustLoseAHostProcessTwiceWithoutAnAnswerInBetween() {
        bans.onLost(instance, QUERY);
        bans.onAnswered(QueryBans.digestOf(instance, QUERY));
        bans.onLost(instance, QUERY);
        assertThat(bans.refusal(instance, QUERY)).isNull();

        bans.onLost(instance, QUERY);
        assertThat(bans.refusal(instance, QUERY)).isNotNull();
    }
}
