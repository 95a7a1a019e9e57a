package io.dsfm.ratis.node;

/** A node could not start. The message gives the cause and the remedy. */
public final class NodeStartException extends Exception {

    private static final long serialVersionUID = 1;

    /** The category of a startup failure. */
    public enum Kind {
        /** The configuration refers to something that does not exist or is in use. */
        CONFIGURATION,
        /** Stored data is damaged, missing or unreadable for this jar, so a restart does not help. */
        DAMAGED,
        /** Any other failure. */
        FAILED
    }

    private final Kind kind;

    /** Creates an exception without a cause. */
    public NodeStartException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    /** Creates an exception with a cause. */
    public NodeStartException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    /** The category of this failure. */
    public Kind kind() {
        return kind;
    }
}
