package io.dsfm.check.judge;

import io.dsfm.check.observed.Call;
import io.dsfm.ratis.application.version.OutputParts;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import io.dsfm.service.testkit.ServiceCalls;
import io.dsfm.statemachine.VersionDifference.Given;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares the clients' inputs with the log. Each acknowledged input must be there once, with the replay's result, in an
 * order that respects real time. The log may have no other inputs than those whose outcome stayed unknown, and
 * those with which the leader delivers a service's calls.
 */
record ResultCheck(List<Call> calls, Transcript replay, Culprits culprits) {

    private record RequestId(long clientId, long number) {}

    /** Stands for all of a client's inputs with these bytes, since one without a reply has no known number. */
    private record Content(long clientId, String hex) {

        static Content of(long clientId, byte[] bytes) {
            return new Content(clientId, HexFormat.of().formatHex(bytes));
        }
    }

    /** Returns the first violation of each rule. */
    List<Finding> findings() {
        return Stream.of(repeatedInput(), wrongResult(), strayInput(), wrongOrder())
                .flatMap(Optional::stream)
                .toList();
    }

    private List<Transcript.Step> requests() {
        return replay.steps().stream()
                .filter(step -> step.subject() instanceof Subject.Request)
                .toList();
    }

    private static ReplayedInput input(Transcript.Step request) {
        return ((Subject.Request) request.subject()).input();
    }

    private static RequestId id(Transcript.Step step) {
        return new RequestId(input(step).clientId(), input(step).number());
    }

    private List<Call> acknowledged() {
        return calls.stream()
                .filter(call -> call.sequence() > 0)
                .sorted(Comparator.comparingLong(Call::sequence))
                .toList();
    }

    private Optional<Finding> repeatedInput() {
        Map<RequestId, Transcript.Step> seen = new HashMap<>();
        for (Transcript.Step step : requests()) {
            Transcript.Step first = seen.putIfAbsent(id(step), step);
            if (first != null) {
                return Optional.of(Finding.of(
                        Mistake.DSFM,
                        "a call was executed twice",
                        culprits.of(step),
                        new Finding.Evidence("sequences", first.sequence() + " and " + step.sequence())));
            }
        }
        return Optional.empty();
    }

    private Optional<Finding> wrongResult() {
        Map<RequestId, Transcript.Step> logged = new HashMap<>();
        requests().forEach(step -> logged.putIfAbsent(id(step), step));
        for (Call call : acknowledged()) {
            if (replay.stop() != null && call.sequence() > replay.steps().size()) {
                break; // the replay did not get that far
            }
            Call.Acknowledged result = (Call.Acknowledged) call.ending();
            Transcript.Step step = logged.get(new RequestId(call.clientId(), result.requestNumber()));
            Finding.Evidence got =
                    new Finding.Evidence("the client got", culprits.text().ending(call));
            if (step == null
                    || !Arrays.equals(input(step).bytes(), call.request().bytes())) {
                return Optional.of(
                        Finding.of(Mistake.DSFM, "an acknowledged call is not in the log", culprits.of(call), got));
            }
            if (step.sequence() != result.sequence()) {
                Finding.Evidence moved = new Finding.Evidence("in the log", "at sequence " + step.sequence());
                return Optional.of(Finding.of(
                        Mistake.DSFM,
                        "a call was acknowledged with another sequence than it has",
                        culprits.of(call),
                        moved));
            }
            Given output = OutputParts.readForSender(step.output());
            if (!Arrays.equals(output.reply(), result.reply())
                    || !output.events().equals(result.events())) {
                Finding.Evidence replayed =
                        new Finding.Evidence("the replay gave", culprits.text().output(output));
                return Optional.of(Finding.of(
                        Mistake.ONLY_ON_NODES,
                        "a reply differs from the replay of the log",
                        culprits.of(call),
                        got,
                        replayed));
            }
        }
        return Optional.empty();
    }

    private Optional<Finding> strayInput() {
        Set<RequestId> known = new HashSet<>();
        Map<Content, Integer> unknown = new HashMap<>();
        for (Call call : calls) {
            if (call.ending() instanceof Call.Acknowledged result) {
                known.add(new RequestId(call.clientId(), result.requestNumber()));
            } else if (call.ending() instanceof Call.Unknown && !call.isQuery()) {
                unknown.merge(Content.of(call.clientId(), call.request().bytes()), 1, Integer::sum);
            }
        }
        for (Transcript.Step step : requests()) {
            if (known.contains(id(step))
                    || ServiceCalls.isReserved(
                            Objects.requireNonNull(input(step).bytes()))) {
                continue;
            }
            Content content = Content.of(
                    input(step).clientId(), Objects.requireNonNull(input(step).bytes()));
            int left = unknown.merge(content, -1, Integer::sum);
            if (left < 0) {
                return Optional.of(Finding.of(
                        Mistake.DSFM,
                        "the log has a call that was refused, or more often than it was sent",
                        culprits.of(step)));
            }
        }
        return Optional.empty();
    }

    private Optional<Finding> wrongOrder() {
        Call latestStart = null;
        Map<Long, Call> lastOfClient = new HashMap<>();
        for (Call call : acknowledged()) {
            if (latestStart != null && call.endNanos() < latestStart.startNanos()) {
                return overtaken(call, latestStart, "a call was executed after one that began only after its reply");
            }
            Call previous = lastOfClient.put(call.clientId(), call);
            if (previous != null && previous.number() > call.number()) {
                return overtaken(
                        call, previous, "a client's calls were not executed in the order in which it sent them");
            }
            if (latestStart == null || call.startNanos() > latestStart.startNanos()) {
                latestStart = call;
            }
        }
        return Optional.empty();
    }

    private Optional<Finding> overtaken(Call call, Call other, String summary) {
        return Optional.of(
                Finding.of(Mistake.DSFM, summary, culprits.of(call), culprits.mention("overtaken by", other)));
    }
}
