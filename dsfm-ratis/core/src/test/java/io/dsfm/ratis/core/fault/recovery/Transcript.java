package io.dsfm.ratis.core.fault.recovery;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;
import io.dsfm.ratis.core.fault.recovery.RecoveryAction.Job;
import io.dsfm.ratis.core.fault.recovery.RecoveryView.Flag;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Feeds a {@link RecoveryPlanner} the events in a text, and writes its actions below each, indented.
 *
 * <pre>
 * instance N STATE [needs=INDEX] [failures=N] [sequence=N] [fault=SEQUENCE] [dissent=SEQUENCE]
 * flags +FLAG -FLAG
 * set NAME=VALUE         last, committed, latest, usable, oldest, choice, released, hung, stuck, needed, or a follower's executed index
 * start
 * tick [MILLIS]          after that much time
 * JOB: RESULT            done, skipped, missing, failed CAUSE, offered NODE INDEX, no-source [damaged], or votes NODE=DIGEST|pending ...
 * </pre>
 */
final class Transcript {
    private static final String INDENT = "    ";

    private final RecoveryPlanner planner = new RecoveryPlanner(0);
    private final Map<Integer, InstanceView> instances = new TreeMap<>();
    private final Map<Integer, Long> dissents = new HashMap<>();
    private final Set<Flag> flags = EnumSet.noneOf(Flag.class);
    private final Map<String, Long> values = new TreeMap<>();
    private final Map<String, Job> running = new HashMap<>();
    private long nowNanos;

    List<String> run(List<String> lines) {
        List<String> output = new ArrayList<>();
        for (String line : lines) {
            if (!line.startsWith(INDENT)) {
                output.add(line);
                boolean isEvent = !line.isEmpty() && !line.startsWith("#");
                for (RecoveryAction action :
                        isEvent ? apply(List.of(line.split(" ", -1))) : List.<RecoveryAction>of()) {
                    output.add(INDENT + action.toString().replace("[]", "").replaceAll(", chainDigest=0|term=1, ", ""));
                    if (action instanceof Job job) {
                        running.put(job.getClass().getSimpleName(), job);
                    }
                }
            }
        }
        return output;
    }

    private List<RecoveryAction> apply(List<String> words) {
        List<String> rest = words.subList(1, words.size());
        switch (words.get(0)) {
            case "instance" -> setInstance(Integer.parseInt(rest.get(0)), State.valueOf(rest.get(1)), numbers(rest));
            case "flags" -> rest.forEach(this::setFlag);
            case "set" -> values.putAll(numbers(rest));
            case "start" -> {
                return planner.onStart(nowNanos);
            }
            case "tick" -> {
                nowNanos += rest.isEmpty() ? 0 : Long.parseLong(rest.get(0)) * 1_000_000;
                return planner.onTick(view(), nowNanos);
            }
            default -> {
                Job job = running.remove(words.get(0).replace(":", ""));
                if (job == null) {
                    throw new AssertionError("no such job is running: " + words);
                }
                return planner.onEnded(job, result(rest), view(), nowNanos);
            }
        }
        return List.of();
    }

    private static Map<String, Long> numbers(List<String> words) {
        Map<String, Long> numbers = new HashMap<>();
        words.stream()
                .map(word -> word.split("=", -1))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> numbers.put(pair[0], Long.parseLong(pair[1])));
        return numbers;
    }

    private void setInstance(int ordinal, State state, Map<String, Long> with) {
        RequiredState required =
                with.containsKey("needs") ? RequiredState.including(with.get("needs")) : RequiredState.ANY;
        var life = new InstanceLife.Status(
                state, required, with.getOrDefault("failures", 0L).intValue(), false);
        long fault = with.getOrDefault("fault", 0L);
        instances.put(
                ordinal, new InstanceView(ordinal, life, with.getOrDefault("sequence", 0L), fault > 0, fault, false));
        dissents.compute(ordinal, (key, before) -> with.get("dissent"));
    }

    private void setFlag(String change) {
        Flag flag = Flag.valueOf(change.substring(1));
        if (change.startsWith("+")) {
            flags.add(flag);
        } else {
            flags.remove(flag);
        }
    }

    private static JobResult result(List<String> words) {
        return switch (words.get(0)) {
            case "done" -> JobResult.DONE;
            case "skipped" -> new JobResult.Skipped();
            case "missing" -> new JobResult.Missing();
            case "failed" -> new JobResult.Failed(JobResult.Failed.Cause.valueOf(words.get(1)), words.get(1));
            case "offered" -> new JobResult.Offered(words.get(1), new EntryId(1, Long.parseLong(words.get(2))));
            case "no-source" -> new JobResult.NoSource(words.contains("damaged"));
            case "votes" ->
                new JobResult.Votes(words.stream().skip(1).map(Transcript::vote).toList());
            default -> throw new IllegalArgumentException("unknown result: " + words);
        };
    }

    private static JobResult.Vote vote(String word) {
        String[] pair = word.split("=", -1);
        StateVote state = pair[1].equals("pending") ? StateVote.PENDING : StateVote.of(Long.parseLong(pair[1]));
        return new JobResult.Vote(pair[0], state, new EntryId(1, 1));
    }

    private RecoveryView view() {
        long committed = value("committed", 0);
        long latest = value("latest", -1);
        long released = value("released", 0);
        List<RecoveryView.Successor> successors = values.entrySet().stream()
                .filter(each -> each.getKey().matches("n\\d"))
                .map(each -> new RecoveryView.Successor(each.getKey(), each.getValue()))
                .toList();
        return new RecoveryView(
                List.copyOf(instances.values()),
                flags,
                new RecoveryView.Log(
                        value("last", committed), committed, committed, value("choice", 0), value("choice", 0)),
                new RecoveryView.Stored(latest, value("usable", latest), value("oldest", latest)),
                new RecoveryView.Results(new Input.Checkpoint(released, 0), released, 0, Map.copyOf(dissents)),
                new RecoveryView.Calls(call("stuck"), call("hung")),
                new RecoveryView.Group(3, successors, (int) value("needed", 1)));
    }

    private MachineCall call(String name) {
        long index = value(name, 0);
        return index == 0 ? null : new MachineCall(MachineCall.Kind.INPUT, 1, index, index, index);
    }

    private long value(String name, long otherwise) {
        return values.getOrDefault(name, otherwise);
    }
}
