package io.dsfm.statemachine;

/**
 * A difference between two {@linkplain StateMachineProvider#schema schemas}.
 *
 * @param description names what has changed and who is affected, for an operator
 */
public record SchemaChange(Impact impact, String description) {

    /** What DSFM does about a change. */
    public enum Impact {
        /** Stored data would be misread. A node refuses to replay a version's log with such a build of that version. */
        INCOMPATIBLE,
        /** Clients or consumers would fail or miss events. {@code dsfm activate} refuses unless it is overridden. */
        BREAKING,
        /** Something that they may still use is gone. {@code dsfm activate} warns. */
        NOTICE,
        /** A part of the state is no longer used. {@code dsfm activate} warns if {@link Transferable#warnings} cannot. */
        UNUSED_STATE
    }
}
