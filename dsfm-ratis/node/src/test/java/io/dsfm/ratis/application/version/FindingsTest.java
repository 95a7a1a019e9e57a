package io.dsfm.ratis.application.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.version.Findings.Compared;
import io.dsfm.ratis.proto.DifferenceKind;
import io.dsfm.ratis.proto.VersionComparison;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.Intent;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class FindingsTest {

    private static final Given NOTHING = new Given(new byte[0], List.of(), List.of());

    /** Names kinds of events once it may. */
    private static final class SlowRelease implements StateMachineProvider, TextFormat {
        private boolean hasNoFormat;
        private final CompletableFuture<Void> isAsked = new CompletableFuture<>();
        private final CompletableFuture<Void> mayAnswer = new CompletableFuture<>();

        @Override
        public String application() {
            return "slow";
        }

        @Override
        public String variant() {
            return "only";
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public StateMachine create() {
            throw new IllegalStateException("only its texts are needed");
        }

        @Override
        public TextFormat textFormat() {
            if (hasNoFormat) {
                throw new AssertionError("injected");
            }
            return this;
        }

        @Override
        public String formatEventType(int type) {
            isAsked.complete(null);
            mayAnswer.join();
            return "event " + type;
        }
    }

    private static Compared input(long sequence) {
        return new Compared(sequence, 1, 1, 0, ByteBuffer.wrap(new byte[] {1}));
    }

    private static Findings findings(SlowRelease release) {
        return new Findings(new ComparedVersions(release, "1", release, "2"));
    }

    @Test
    void nobodyWhoReadsWaitsForATextFormat() throws Exception {
        SlowRelease release = new SlowRelease();
        Findings findings = findings(release);
        Given event = new Given(new byte[0], List.of(new Event(7, new byte[0])), List.of());
        CompletableFuture<Void> same = CompletableFuture.runAsync(() -> findings.onSame(input(1), event));
        release.isAsked.get(30, TimeUnit.SECONDS);

        VersionComparison meanwhile =
                CompletableFuture.supplyAsync(findings::report).get(30, TimeUnit.SECONDS);
        release.mayAnswer.complete(null);
        same.get(30, TimeUnit.SECONDS);

        assertThat(meanwhile.getCompared()).isZero();
        assertThat(findings.report().getEvents(0).getKind()).isEqualTo("event 7");
    }

    /** Else a node with such a candidate would not start. */
    @Test
    void aReleaseThatGivesNoTextFormatIsComparedAllTheSame() {
        SlowRelease release = new SlowRelease();
        release.hasNoFormat = true;
        Findings findings = findings(release);

        findings.onSame(input(1), NOTHING);

        assertThat(findings.report().getCompared()).isEqualTo(1);
    }

    /** More kinds than are told apart, too. */
    @Test
    void goesOnFromWhatWasShownBefore() {
        SlowRelease release = new SlowRelease();
        release.mayAnswer.complete(null);
        Findings before = findings(release);
        Findings after = findings(release);
        for (int i = 1; i <= 100; i++) {
            before.onFailure(input(i), NOTHING, "kind " + i, "injected");
        }

        after.resume(before.report());
        assertThat(after.report()).isEqualTo(before.report());
        after.onFailure(input(101), NOTHING, "kind 101", "injected");
        Given reply = new Given(new byte[] {1}, List.of(), List.of());
        assertThat(after.onDifference(input(102), NOTHING, reply, Intent.INTENDED, ""))
                .as("it is not told apart any more")
                .isNull();

        VersionComparison found = after.report();
        assertThat(found.getCompared()).isEqualTo(102);
        assertThat(found.getUnintended()).isEqualTo(101);
        assertThat(found.getLastSequence()).isEqualTo(102);
        assertThat(found.getKindsList()).hasSize(66);
        assertThat(found.getKindsList().stream().mapToLong(DifferenceKind::getCount))
                .contains(37L);
    }
}
