package io.dsfm.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.export.ExportStatus.Role;
import io.dsfm.export.SinkException.Kind;
import io.dsfm.ratis.client.StreamOptions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which faults the exporter retries, and what its status says meanwhile. */
final class ExportHealthTest {

    private static final long LEASE = 4_000;

    private final SinkException denied = SinkException.denied("expired token", null);
    private final FakeGroup group = new FakeGroup();
    private final FakeStore store = new FakeStore();
    private final FakeGroup.Link feed = group.new Link();
    private final FakeStore.Link sink = store.new Link();
    private final ExportLoop loop = loop(feed, sink, "first");

    private static ExportLoop loop(Feed feed, Sink sink, String id) {
        return new ExportLoop(feed, sink, StreamOptions.builder("n1:1").build(), null, id, LEASE);
    }

    /** Returns the problem after each step. */
    private List<String> run(long millis, ExportLoop... others) throws Exception {
        List<String> problems = new ArrayList<>();
        for (long end = group.millis + millis; group.millis < end; ) {
            for (ExportLoop other : others) {
                other.step();
            }
            loop.step();
            problems.add(loop.status().problem());
        }
        return problems;
    }

    @BeforeEach
    void addResults() {
        group.newest = 2;
    }

    @Test
    void aCallThatDoesNotReturnIsAnOutage() throws Exception {
        run(500);
        List<String> problems = new ArrayList<>();
        sink.onWrite = () -> {
            for (int i = 0; i < 2; i++) {
                group.millis += 3_000;
                problems.add(loop.status().problem());
            }
        };
        group.newest++;

        assertThat(run(1)).containsExactly("");
        assertThat(problems).containsExactly("", "the sink does not answer: millis=6000");
    }

    @ParameterizedTest
    @EnumSource(names = {"TRANSIENT", "FENCED"})
    void aStandbyThatCannotTakeOverHasAProblemUntilAnotherExporterWrites(Kind kind) throws Exception {
        run(500);
        FakeStore.Link otherSink = store.new Link();
        ExportLoop other = loop(group.new Link(), otherSink, "second");
        run(3_000, other);
        assertThat(loop.status().role()).isEqualTo(Role.STANDBY);
        sink.writeFailure = new SinkException(kind, "read-only");

        run(LEASE + 1_000); // the other one is frozen
        assertThat(run(5 * LEASE)).doesNotContain("");

        run(3 * LEASE, other);
        assertThat(other.status().role()).isEqualTo(Role.ACTIVE);
        assertThat(run(5 * LEASE, other)).containsOnly("");
    }

    @Test
    void resultsThatDoNotArriveAreAnOutage() throws Exception {
        run(500);
        feed.isSilent = true;
        assertThat(run(30_000)).containsOnly("");

        group.newest++;
        assertThat(run(12_000)).startsWith("").endsWith("the group does not send its next result: sequence=3");

        feed.isSilent = false;
        assertThat(run(500)).endsWith("");
    }

    @Test
    void aNewExporterStopsAtOnceIfItIsDenied() {
        sink.writeFailure = denied;

        assertThatThrownBy(() -> run(100)).isInstanceOf(ExportException.class).hasMessage("expired token");
    }

    @Test
    void anExporterThatHasStartedRetriesEachDenialForAMinute() throws Exception {
        run(500);
        for (int denial = 0; denial < 2; denial++) {
            sink.writeFailure = denied;
            group.newest++;
            assertThat(run(ExportLoop.DENIED_MILLIS - 1_000)).allMatch(problem -> problem.contains("expired token"));
            sink.writeFailure = null;
            assertThat(run(5_000)).endsWith("");
        }
        assertThat(store.sequences).containsExactly(1L, 2L, 3L, 4L);

        sink.writeFailure = denied;
        assertThatThrownBy(() -> run(ExportLoop.DENIED_MILLIS + 5_000)).hasMessage("expired token");
    }
}
