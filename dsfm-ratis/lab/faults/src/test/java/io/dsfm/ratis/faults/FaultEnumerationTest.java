package io.dsfm.ratis.faults;

import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@link Enumeration} of the protocols within one group. */
@Tag("slow")
final class FaultEnumerationTest {

    private static final List<String> REGRESSIONS = List.of(
            "promote-unseen/3/committed/idle/inputs/leader/subject/1/kill-sender",
            "promote/1/committed/busy/joint/leader/subject/1/kill-receiver",
            "promote/1/committed/idle/configuration/leader/subject/1/cut-both",
            "promote/3/committed/busy/joint/leader/follower/2/kill-sender",
            "promote/3/committed/idle/joint/leader/follower/2/kill-sender",
            "rejoin-founder/2/committed/idle/snapshot-end/leader/subject/1/kill-sender",
            "rejoin-newcomer/3/committed/idle/snapshot-end/leader/subject/1/cut-both",
            "rejoin-newcomer/3/covered/idle/snapshot-end/leader/subject/1/kill-receiver",
            "remove/2/committed/idle/joint/leader/subject/1/kill-sender",
            "remove/2/covered/busy/joint/leader/subject/1/kill-sender-unflushed",
            "remove/2/covered/idle/joint/leader/subject/1/kill-sender-unflushed",
            "remove/4/committed/idle/joint/leader/follower/2/kill-sender",
            "replace/1/committed/busy/joint/follower/subject/1/kill-sender");

    /** The decisions about calls have too many runs to sample each, so these stand for them. */
    private static final List<String> CALLS = List.of(
            "abort/4/committed/busy/decision/leader/follower/1/kill-sender",
            "abort-promote/3/committed/idle/decision/leader/follower/1/kill-sender",
            "cold/3/committed/idle/result/leader/writer/1/kill-all",
            "only-follower/3/committed/idle/timeout-now/leader/subject/1/kill-sender",
            "overrule/3/covered/idle/decision/leader/follower/1/isolate-sender",
            "skip/3/committed/idle/decision/leader/follower/1/kill-all",
            "stuck-leader/2/committed/idle");

    /** The defects have too many runs to sample each, so these stand for them. */
    private static final List<String> DEFECTS = List.of(
            "choose+tie+follower+faster+majority/3/committed/busy/decision/leader/subject/1/kill-all",
            "choose+tie+leader+faster+agree/3/committed/idle/checkpoint/leader/follower/2/kill-sender",
            "revoke+reply+leader+faster+earliest/3/committed/idle/halt/leader/follower/1/kill-all",
            "revoke+reply+leader+faster+earliest/3/committed/idle/decision/leader/follower/1/kill-sender",
            "revoke+state+leader+slower+earliest/3/covered/busy/count/leader/follower/1/isolate-sender",
            "variant+exception+follower+slower+earliest/3/committed/idle/checkpoint/leader/subject/1/kill-all",
            "variant+exception+leader+faster+majority/3/committed/busy/inputs/leader/follower/1/kill-sender",
            "variant+reply+leader+faster+earliest/3/covered/idle/result/leader/writer/1/kill-sender",
            "variant+reply+leader+faster+majority/3/committed/busy/inputs/leader/follower/1/kill-all",
            "variant+state+follower+faster+earliest/3/covered/busy/dissent/subject/leader/1/kill-receiver");

    @Test
    void guaranteesHoldWhereverAProtocolIsInterrupted(@TempDir Path directory) {
        enumerate(
                directory,
                FaultEnumerationTest::hasUsualSize,
                Stream.of(REGRESSIONS, CALLS, DEFECTS).flatMap(List::stream).toList());
    }

    /** Three voters, or the fewest that the protocol needs. {@link OtherSizesEnumerationTest} samples the rest. */
    static boolean hasUsualSize(Case run) {
        return run.voters() == Math.max(3, Collections.min(run.protocol().sizes()));
    }

    static void enumerate(Path directory, Predicate<Case> hasSize, List<String> always) {
        try (Enumeration enumeration = new Enumeration(directory, Trial::run)) {
            enumeration.run(
                    List.copyOf(EnumSet.complementOf(EnumSet.of(Protocol.CALL))),
                    Case.withoutFault(Protocol.ADD, 1),
                    hasSize.and(FaultEnumerationTest::isSampled),
                    always);
        }
    }

    private static boolean isSampled(Case run) {
        if (run.protocol().hasDefect()) {
            return false;
        }
        return !run.protocol().hasSlowCall() || run.protocol() == Protocol.HANG && run.voters() == 3;
    }
}
