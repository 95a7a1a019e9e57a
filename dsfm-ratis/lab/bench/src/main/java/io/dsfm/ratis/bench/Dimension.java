package io.dsfm.ratis.bench;

/** A parameter that a {@link Sweep} can vary while all others stay the same. */
enum Dimension {
    PAYLOAD("payload (bytes)"),
    CLIENTS("clients"),
    INSTANCES("instances per node"),
    PROCESSES("out-of-process instances per node"),
    NODES("nodes"),
    ENTRIES_IN_FLIGHT("entries in flight"),
    ENTRY_INPUTS("inputs per entry"),
    ENTRY_BYTES("entry (bytes)");

    private final String title;

    Dimension(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    int of(Subject subject) {
        return switch (this) {
            case PAYLOAD -> subject.payloadBytes();
            case CLIENTS -> subject.clients();
            case INSTANCES -> subject.instances();
            case PROCESSES -> subject.processes();
            case NODES -> subject.nodes();
            case ENTRIES_IN_FLIGHT -> subject.entries().inFlight();
            case ENTRY_INPUTS -> subject.entries().inputs();
            case ENTRY_BYTES -> subject.entries().sizeBytes();
        };
    }
}
