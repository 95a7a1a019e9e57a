package io.dsfm.maelstrom.check;

import java.util.List;

/**
 * Checks the histories of one workload.
 *
 * <p>Threading: any thread; checkers are stateless.
 */
public interface Checker {

    /** The limit on states explored per register. */
    int MAX_STATES = 3_000_000;
    /** Checks a history that is sorted by index. Nemesis events are used only to determine when nodes were down. */
    Verdict check(List<HistoryEvent> history);
    /** Returns the checker for the strongest consistency model of a Maelstrom workload. */
    static Checker forWorkload(String workload) {
        return switch (workload) {
            case "echo" -> new EchoChecker();
            case "unique-ids" -> new UniqueIdsChecker();
            case "broadcast" -> new SetChecker("broadcast");
            case "g-set" -> new SetChecker("add");
            case "g-counter" -> new CounterChecker(true);
            case "pn-counter" -> new CounterChecker(false);
            case "lin-kv" -> new RegisterChecker(MAX_STATES);
            case "txn-list-append" -> history -> new ListAppendChecker().check(Operation.of(history));
            case "txn-rw-register" -> history -> new RwRegisterChecker().check(Operation.of(history));
            case "kafka" -> history -> new KafkaChecker().check(Operation.of(history));
            default -> throw new IllegalArgumentException("no checker for workload: workload=" + workload);
        };
    }
}
