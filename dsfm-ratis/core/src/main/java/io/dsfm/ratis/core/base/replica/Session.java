package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.machine.PipelinedMachine;
import io.dsfm.ratis.core.base.state.UndoLog;
import io.dsfm.statemachine.Digest64;
import org.jspecify.annotations.Nullable;

/** The replicated state of one client. Modified only by {@link SessionTable}. */
final class Session {

    /** The session id of a closed session. Real ids are positive. */
    static final long CLOSED = 0;

    /** Lower ids count as chosen by a person. One random id in half a million is that low. */
    private static final long CHOSEN_IDS_END = 1L << 44;

    final long clientId;
    /** Assigned to the process that last opened the session; {@link #CLOSED} once that process has closed it. */
    long sessionId;
    /** The correlation id of the open request, which makes opening idempotent. */
    long openedBy;
    /** The owner of the client id. Retained after the session is closed. */
    Owner owner = Owner.NONE;
    /** The highest request number that was executed or skipped, or 0. */
    long lastNumber;
    /** Log time of the client's last input. */
    long lastHeardNanos;
    /** Responses to the most recent requests, up to {@code lastNumber}. */
    ResponseCache responses;

    /** This session's share of the table's digest; stale while {@code isChanged}. */
    long summedDigest;
    /** Whether the session has changed since {@code summedDigest} was computed. */
    boolean isChanged;

    /** The last announcement (see {@link PipelinedMachine}) that included this session, and the values it predicts. */
    long announcement;

    long announcedNumber;
    Owner announcedOwner = Owner.NONE;

    /** The list that contains this session. {@code earlier} and {@code later} are its links. */
    SessionList list;

    @Nullable
    Session earlier;

    @Nullable
    Session later;

    @SuppressWarnings("NullAway.Init") // the table links it immediately
    Session(long clientId, UndoLog undo) {
        this.clientId = clientId;
        responses = new ResponseCache(undo);
    }

    boolean isOpen() {
        return sessionId != CLOSED;
    }

    /** Whether nothing of it is worth remembering after its expiry. */
    boolean isBlank() {
        return lastNumber == 0 && owner.isNone();
    }

    /** Whether a later process is likely to use the client id, and to depend on its last number or its owner. */
    boolean isResumable() {
        return clientId < CHOSEN_IDS_END && !isBlank();
    }

    long digest() {
        long digest = Digest64.append(Digest64.append(Digest64.mix(clientId), sessionId), openedBy);
        digest = Digest64.append(Digest64.append(digest, lastNumber), lastHeardNanos);
        digest = Digest64.append(digest, responses.digest());
        // Without an owner, the digest must equal that of versions that predate owners.
        return owner.isNone() ? digest : Digest64.append(Digest64.append(digest, owner.high()), owner.low());
    }
}
