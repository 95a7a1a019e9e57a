package io.dsfm.ratis.template;

/** A sample state machine that a new project can start from. */
public enum Sample {
    /** A counter: the smallest useful state machine. */
    COUNTER("counter", "com.example.counter", "long,big", "add 5", "value"),
    /** A key-value store with expiry, which demonstrates snapshots, timers and limits. */
    KEY_VALUE("key-value", "com.example.keyvalue", "tree,hash", "put color blue", "color"),
    /** A key-value store with one variant on RocksDB, which demonstrates a state on disk. */
    ROCKSDB("rocksdb", "com.example.rocks", "rocks,memory", "put color blue", "color"),
    /** A ledger: a service with Protobuf handlers and managed tables. Its README has its own example commands. */
    LEDGER("ledger", "com.example.ledger", "heap", "", ""),
    /** The sample matching engine, with its tests, its specification and a FIX gateway. */
    MATCHING_ENGINE("matching-engine", "com.example.matching", "tree,ladder", "add-symbol 1 AAPL", "depth 1 10");

    private final String folder;
    private final String packageName;
    /** The variant names, separated by commas. */
    final String variants;

    // The examples in the README.
    final String input;
    final String query;

    Sample(String folder, String packageName, String variants, String input, String query) {
        this.folder = folder;
        this.packageName = packageName;
        this.variants = variants;
        this.input = input;
        this.query = query;
    }

    /** Returns the sample's name, which is also its resource directory. */
    public String folder() {
        return folder;
    }

    /** Whether the sample uses the service library instead of implementing the state machine API itself. */
    boolean isService() {
        return this == LEDGER;
    }

    /** Whether the project has code that calls a group, as the engine's FIX gateway does. */
    boolean needsClient() {
        return this == LEDGER || this == MATCHING_ENGINE;
    }

    public String packageName() {
        return packageName;
    }
}
