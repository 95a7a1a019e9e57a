package io.dsfm.ratis.template;

import java.util.List;

/** A sample state machine that a new project can start from. */
public enum Sample {
    /** A counter: the smallest useful state machine. */
    COUNTER("counter", "com.example.counter", "long,big", "add 5", "value"),
    /** A key-value store with expiry, which demonstrates snapshots, timers and limits. */
    KEY_VALUE("key-value", "com.example.keyvalue", "tree,hash", "put color blue", "color"),
    /** A ledger: a service with Protobuf handlers and managed tables. Its README has its own example commands. */
    LEDGER("ledger", "com.example.ledger", "heap", "", "");

    private final String folder;
    private final String packageName;
    /** The variant names, separated by commas. */
    private final String variants;

    private final String input;
    private final String query;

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

    String packageName() {
        return packageName;
    }

    List<String> variants() {
        return List.of(variants.split(",", -1));
    }

    /** An example input. */
    String input() {
        return input;
    }

    /** An example query. */
    String query() {
        return query;
    }
}
