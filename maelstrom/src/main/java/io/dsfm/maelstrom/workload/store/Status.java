package io.dsfm.maelstrom.workload.store;

/** The status of an input or query. The codes appear in replies and must not change. Only OK modifies the state. */
public enum Status {
    /** Success. The steps' results follow. */
    OK(0),
    /** The bytes are not a valid input or query. */
    MALFORMED(1),
    /** The register of a compare-and-set does not exist. */
    MISSING(2),
    /** The register of a compare-and-set has a different value. */
    MISMATCH(3),
    /** A list or the whole reply would be too large. */
    TOO_LONG(4);

    private final int code;

    Status(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    static Status of(int code) {
        for (Status status : values()) {
            if (status.code == code) {
                return status;
            }
        }
        throw new IllegalArgumentException("unknown status: code=" + code);
    }
}
