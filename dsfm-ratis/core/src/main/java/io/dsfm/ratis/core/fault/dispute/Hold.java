package io.dsfm.ratis.core.fault.dispute;

/**
 * Whether the group releases results, as its leader sees it.
 *
 * @param reason what clients and operators are told; empty if there is no hold
 */
public record Hold(Kind kind, String reason) {

    public static final Hold NONE = new Hold(Kind.NONE, "");

    /** The names are those of {@code peer.proto}. */
    public enum Kind {
        NONE,
        /** The leader is counting the instances after a dissent. Requests wait, and nodes stay ready. */
        COUNTING,
        /** The count needs instances that are missing. */
        UNDECIDED,
        /** Too few instances or voters agree on the next output for the release policy. */
        NO_AGREEMENT,
        /** Only an operator can end the dispute. */
        HALTED
    }

    /** Whether some released result or state may be wrong, so that no more are added. */
    public boolean isDispute() {
        return kind != Kind.NONE && kind != Kind.NO_AGREEMENT;
    }

    public boolean refusesRequests() {
        return kind != Kind.NONE && kind != Kind.COUNTING;
    }
}
