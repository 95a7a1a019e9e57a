package io.dsfm.sample.matching.fix;

import java.io.Serializable;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Everything that survives a restart. Only an {@link Entry} changes it. */
final class State implements Serializable {

    private static final long serialVersionUID = 1;

    static final long NO_SEQUENCE = 0;

    /**
     * The same in every process that uses this journal, so that each one fences its predecessor. It is small, so that the group
     * keeps its owner when it expires.
     */
    final long clientId = new SecureRandom().nextLong(1, 1L << 44);

    final Ids ids = new Ids(Instant.now().getEpochSecond());
    /** By caller. */
    final Map<String, Trader> traders = new TreeMap<>();

    Position position = new Position("", NO_SEQUENCE, null);

    /** Where the result stream resumes. */
    record Position(
            String groupId, long nextSequence, @Nullable Long chainDigest) implements Serializable {}

    Trader trader(String caller) {
        return traders.computeIfAbsent(caller, name -> new Trader(name, ids));
    }

    Outbox outbox(String caller) {
        return trader(caller).outbox;
    }
}
