package io.dsfm.ratis.core.fault.dispute;

/** What one instance says about its state at a {@code StatePoint}. The digest is 0 unless the vote is cast. */
public record StateVote(Kind kind, long digest) {
    public static final StateVote PENDING = new StateVote(Kind.PENDING, 0);
    public static final StateVote MISSING = new StateVote(Kind.MISSING, 0);
    public static final StateVote NO_SAY = new StateVote(Kind.NO_SAY, 0);

    /** The names are those of {@code peer.proto}. */
    public enum Kind {
        CAST,
        /** The instance has yet to reach the point, or to take the digest. */
        PENDING,
        /** The instance has no digest of this point, but may vote at a later one. */
        MISSING,
        /** The instance has shown a fault, or can be spared. */
        NO_SAY
    }

    public static StateVote of(long digest) {
        return new StateVote(Kind.CAST, digest);
    }

    public boolean isCast() {
        return kind == Kind.CAST;
    }

    public boolean contradicts(long other) {
        return isCast() && digest != other;
    }
}
