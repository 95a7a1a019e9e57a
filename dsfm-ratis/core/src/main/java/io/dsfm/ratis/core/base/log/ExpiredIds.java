package io.dsfm.ratis.core.base.log;

/** What the log says about a client id whose session has expired, once it has recorded downtime. Before that, it is forgotten. */
public enum ExpiredIds {
    /** The log says nothing, so the id is remembered, and version 1.2 can read the data. */
    UNLOGGED(0),
    /** The id keeps its owner and its last request number. */
    REMEMBERED(1),
    /** The id is new again, as up to version 1.1. */
    FORGOTTEN(2);

    private final int code;

    ExpiredIds(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Throws {@link IllegalArgumentException} for an unknown code. */
    public static ExpiredIds of(int code) {
        for (ExpiredIds rule : values()) {
            if (rule.code == code) {
                return rule;
            }
        }
        throw new IllegalArgumentException("unknown rule for expired client ids: code=" + code + ", accepted: 0 to 2");
    }
}
