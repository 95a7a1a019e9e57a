package io.dsfm.demo.fault;

/** The faults that the demo can inject into the leader. */
public enum FaultKind {
    /** SIGKILL, followed by a restart. */
    KILL,
    /** SIGSTOP for five seconds. The node's connections stay open. */
    STOP;

    /**
     * Parses a lower-case name.
     *
     * @throws IllegalArgumentException if the name is unknown
     */
    public static FaultKind parse(String text) {
        return switch (text) {
            case "kill" -> KILL;
            case "stop" -> STOP;
            default -> throw new IllegalArgumentException("invalid value: --fault=" + text + ", accepted: kill, stop");
        };
    }

    public String signal() {
        return "SIG" + name();
    }
}
