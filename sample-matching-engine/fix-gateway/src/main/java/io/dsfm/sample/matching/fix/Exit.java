package io.dsfm.sample.matching.fix;

/** Why the gateway stops. It halts at once, as in a crash, which loses nothing. */
enum Exit {
    /** The disk or the port has failed. */
    FAILED(1),
    /** The command line, the settings, the engine's version or the gateway's permissions are wrong. */
    MISCONFIGURED(2),
    /** A trader has orders that the group cannot report, or an old journal cannot be imported. A restart will not help. */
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
