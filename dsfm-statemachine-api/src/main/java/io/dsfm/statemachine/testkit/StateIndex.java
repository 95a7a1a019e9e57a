package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Checks that a variant's digests and snapshots map one to one. If either omits a part of the state, it stays the same
 * while the other changes.
 */
final class StateIndex {

    private static final int MAX_STATES = 20_000;

    /** Maps each digest to the hash of its snapshot; {@link #digestOf} is the inverse. */
    private final Map<Long, Long> snapshotOf = new HashMap<>();

    private final Map<Long, Long> digestOf = new HashMap<>();
    private byte[] last = {};

    /** Checks the instance's present state, if the budget allows. */
    void sample(TestInstance instance, SnapshotBudget budget) {
        if (!budget.hasRemaining()) {
            return;
        }
        byte[] snapshot = budget.snapshot(instance);
        if (snapshotOf.size() >= MAX_STATES) {
            snapshotOf.clear();
            digestOf.clear();
        }
        long digest = instance.digest();
        long bytes = Digest64.of(snapshot);
        Long knownBytes = snapshotOf.putIfAbsent(digest, bytes);
        Long knownDigest = digestOf.putIfAbsent(bytes, digest);
        if (knownBytes != null && knownBytes != bytes) {
            throw instance.failure(
                            Check.DIGEST,
                            "has the same digest for two states whose snapshots differ: the digest omits"
                                    + " a part of the state, or the snapshot is not canonical",
                            "digest: " + TestInstance.hex(digest),
                            "snapshot now: " + excerpt(snapshot),
                            "previous snapshot: " + excerpt(last))
                    .exact();
        }
        if (knownDigest != null && knownDigest != digest) {
            throw instance.failure(
                            Check.SNAPSHOT,
                            "writes the same snapshot for two states whose digests differ: the snapshot"
                                    + " omits a part of the state, or the digest is not canonical",
                            "digests: " + TestInstance.hex(knownDigest) + " and " + TestInstance.hex(digest),
                            "snapshot: " + excerpt(snapshot))
                    .exact();
        }
        last = snapshot;
    }

    /** Shows both snapshots around the first differing byte. */
    static List<String> difference(String one, byte[] oneBytes, String other, byte[] otherBytes) {
        int at = Arrays.mismatch(oneBytes, otherBytes);
        return List.of(
                "first difference at byte " + at + " of " + oneBytes.length + " and " + otherBytes.length,
                one + ": " + around(oneBytes, at),
                other + ": " + around(otherBytes, at));
    }

    private static String around(byte[] bytes, int at) {
        int from = Math.max(0, at - 16);
        int to = Math.min(bytes.length, at + 48);
        return (from > 0 ? "... " : "")
                + HexFormat.of().formatHex(bytes, Math.min(from, to), to)
                + (to < bytes.length ? " ..." : "");
    }

    private static String excerpt(byte[] bytes) {
        return bytes.length == 0 ? "(empty)" : around(bytes, 0);
    }
}
