package io.dsfm.maelstrom.check;

import static io.dsfm.maelstrom.check.HistoryEvent.NEMESIS;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Checks that every echo returns its payload. As in Maelstrom, a failed echo is an error. Failures are excused while
 * nodes are down or paused, which are faults that only the built-in harness injects.
 */
final class EchoChecker implements Checker {

    private static final String STOPPING_FAULTS = "(node-down|disk-(full|error|lost)|torn-write|bit-flip)";
    private static final Pattern DOWN = Pattern.compile("kill|power-cut|pause|start-" + STOPPING_FAULTS);
    private static final Pattern UP = Pattern.compile("restart|resume|stop-" + STOPPING_FAULTS);

    /** The range of history indexes during which nodes were down. */
    private record Outage(long start, long end) {}

    @Override
    public Verdict check(List<HistoryEvent> history) {
        List<Outage> outages = outages(history);
        List<String> findings = new ArrayList<>();
        for (Operation operation : Operation.of(history)) {
            if (!operation.isOk()) {
                long end = operation.ended() == null
                        ? Operation.NEVER
                        : operation.ended().index();
                if (outages.stream().noneMatch(outage -> operation.start() < outage.end() && outage.start() < end)) {
                    findings.add("not answered: " + operation);
                }
            } else if (!operation.value().equals(operation.invoked().value())) {
                findings.add("wrong payload: " + operation + ", sent: "
                        + operation.invoked().value());
            }
        }
        return Verdict.of(findings);
    }

    private static List<Outage> outages(List<HistoryEvent> history) {
        List<Outage> outages = new ArrayList<>();
        long start = Operation.NEVER;
        int active = 0;
        for (HistoryEvent event : history) {
            if (event.process() != NEMESIS) {
                continue;
            }
            if (DOWN.matcher(event.function()).matches()) {
                active++;
                start = Math.min(start, event.index());
            } else if (UP.matcher(event.function()).matches()) {
                active--;
                if (active == 0) { // overlapping faults form one outage
                    outages.add(new Outage(start, event.index()));
                    start = Operation.NEVER;
                }
            }
        }
        outages.add(new Outage(start, Operation.NEVER));
        return outages;
    }
}
