package io.dsfm.maelstrom.harness.operation;

import java.util.List;
import java.util.Random;

/** Creates workloads by name. */
public final class Workloads {

    /** All workload names, in the order of Maelstrom's documentation. */
    public static final List<String> NAMES = List.of(
            "echo",
            "unique-ids",
            "broadcast",
            "g-set",
            "g-counter",
            "pn-counter",
            "lin-kv",
            "txn-list-append",
            "txn-rw-register",
            "kafka");

    private Workloads() {}

    public static Workload create(String name, long seed, int nodes, int concurrency) {
        Random random = new Random(seed);
        return switch (name) {
            case "echo" -> new EchoWorkload(random);
            case "unique-ids" -> new UniqueIdsWorkload();
            case "broadcast" -> AddReadWorkload.set("broadcast", "message", "messages", random);
            case "g-set" -> AddReadWorkload.set("add", "element", "value", random);
            case "g-counter" -> AddReadWorkload.counter(0, random);
            case "pn-counter" -> AddReadWorkload.counter(-5, random);
            case "lin-kv" -> new RegisterWorkload(random, nodes, concurrency);
            case "txn-list-append" -> new TransactionWorkload("append", random);
            case "txn-rw-register" -> new TransactionWorkload("w", random);
            case "kafka" -> new KafkaWorkload(random);
            default ->
                throw new IllegalArgumentException(
                        "unknown workload: name=" + name + ", accepted: " + String.join(", ", NAMES));
        };
    }
}
