package io.dsfm.sample.matching.fix;

/** Why the gateway stops. It halts at once, as in a crash, so that it acts on nothing that is not in the journal. */
enum Exit {
    /** The disk, the port or the session with the group has failed. Once that is repaired, a restart loses nothing. */
    FAILED(1),
    /** The command line, the settings or the gateway's permissions are wrong. */
    MISCONFIGURED(2),
    /** The journal is damaged or does not match the group, so a restart will not help. */
    INCONSISTENT(3);

    private final int code;

    Exit(int code) {
        this.code = code;
    }

    /** Never returns. The result lets a caller write {@code throw}. */
    Error halt(String message) {
        System.err.println("fix-gateway: " + message);
        Runtime.getRuntime().halt(code);
        return new AssertionError(message);
    }
}
