package io.dsfm.ratis.node.snapshot;

/**
 * What one variant's restore in a {@link CheckProcess} has shown.
 *
 * @param reason empty if it has restored
 */
record CheckResult(Kind kind, String reason) {

    enum Kind {
        /** The state has the snapshot's digest. */
        RESTORED,
        /** The file is intact, but the variant throws or arrives at another digest. */
        REFUSED,
        /** The check has failed for another reason, such as a lack of memory, an I/O error or a kill. */
        INCONCLUSIVE
    }

    static CheckResult inconclusive(String reason) {
        return new CheckResult(Kind.INCONCLUSIVE, reason);
    }
}
