package io.dsfm.ratis.config;

/** An action that a client can be permitted to perform. */
public enum Right {
    /** Open a session and submit inputs. */
    SUBMIT,
    /** Query the state machine. */
    QUERY,
    /** Subscribe to the result stream. */
    FOLLOW,
    /** Run administrative commands, such as leadership transfer, snapshots and backups. */
    ADMINISTER,
    /** Read a service's tables and pending timers, and the requests behind results. */
    INSPECT,
    /** Send a jar to the nodes, which then run its code. */
    DEPLOY,
    /** Submit, query and receive events on behalf of the callers that {@link Permission#delegate} names. */
    DELEGATE;

    /** Returns the name used in configurations, messages and metrics, such as {@code submit}. */
    public String text() {
        return NodeConfigWriter.name(this);
    }
}
