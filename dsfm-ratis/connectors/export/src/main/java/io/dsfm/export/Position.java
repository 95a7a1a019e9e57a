package io.dsfm.export;

/**
 * The last exported result, and the history that it belongs to.
 *
 * @param groupId the group id, as {@code dsfm status} shows it; empty if the nodes are too old to state one
 * @param sequence the result's sequence
 * @param chainDigest the digest of all outputs up to and including that result
 */
public record Position(String groupId, long sequence, long chainDigest) {

    /** Internal: the digest of a worker's position whose result was never read. It is not compared. */
    public static final long UNKNOWN_DIGEST = Long.MIN_VALUE;
}
