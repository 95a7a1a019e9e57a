package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputReader;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.machine.PipelinedMachine;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.state.SnapshotFormat;
import io.dsfm.ratis.core.base.state.UndoLog;
import io.dsfm.statemachine.Digest64;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The client sessions: which requests were executed, and their responses. Part of the replicated state.
 *
 * <p>Execution is exactly-once and in order because a request is executed only if its number is one above the session's
 * last number. A lower number is a retry and gets the cached response. A higher number is out of order.
 *
 * <p>Sessions expire by log time, least recently active first; client clocks are irrelevant. A client without a session
 * is rejected. If it opens another, its request numbers continue from {@link ExpiredClients}.
 *
 * <p>A closed session rejects requests and does not count towards the session limit. Only its last request number is
 * retained, for a process that reuses the client id. Closed sessions expire like open ones and have a separate limit of
 * the same size.
 *
 * <p>A client id belongs to the owner that opened it, for as long as {@link ExpiredClients} remembers it. Inputs from other
 * owners have no effect.
 *
 * <p>Invariants: every session in the map is in {@code open} or {@code closed}, both ordered by {@code lastHeardNanos}.
 * {@code summed} is the sum of all {@code summedDigest}s, and sessions with a stale one are in {@code changed}. The
 * digest is computed lazily, because it is rarely needed and a session may change with every input.
 */
class SessionTable {

    /** The last part in this many of all sessions is reserved. Another value needs a new feature level. */
    private static final int RESERVE_DIVISOR = 10;

    private final UndoLog undo;
    private final Long2ObjectHashMap<Session> byClient = new Long2ObjectHashMap<>();
    private final SessionList open = new SessionList();
    private final SessionList closed = new SessionList();
    final ExpiredClients expired;
    private long nextSessionId = 1;
    private boolean hasOwners;

    private long summed;
    private final List<Session> changed = new ArrayList<>();
    private long announcement;

    /** The time of the oldest response since all were last visited. Not replicated state. */
    long oldestNanos = Long.MAX_VALUE;

    SessionTable(UndoLog undo) {
        this.undo = undo;
        this.expired = new ExpiredClients(undo);
    }

    /** Records the state to which a rollback to the new mark returns. */
    void onMarked() {
        expired.onMarked();
        long marked = sum();
        boolean hadOwners = hasOwners;
        undo.record(() -> {
            summed = marked;
            hasOwners = hadOwners;
            for (Session session : changed) {
                session.summedDigest = session.digest(); // the session is back in its marked state
                session.isChanged = false;
            }
            changed.clear();
        });
    }

    void expire(long nowNanos, long timeoutNanos) {
        expire(open, nowNanos, timeoutNanos);
        expire(closed, nowNanos, timeoutNanos);
    }

    private void expire(SessionList list, long nowNanos, long timeoutNanos) {
        for (Session oldest = list.oldest();
                oldest != null && nowNanos - oldest.lastHeardNanos > timeoutNanos;
                oldest = list.oldest()) {
            drop(oldest);
        }
    }

    /** With {@code includesRandomIds}, every session counts as resumable, because a program may have chosen a large id. */
    IdleSessions idle(int sessionsMax, boolean includesRandomIds) {
        Session openResumable = includesRandomIds ? open.oldest() : open.oldestResumable();
        Session closedResumable = includesRandomIds ? closed.oldest() : closed.oldestResumable();
        boolean needsReserve = hasOwners && open.size() >= sessionsMax / 2;
        boolean mayDisplace = closedResumable != null && closed.size() >= sessionsMax / 2;
        return new IdleSessions(
                heardNanos(open.oldest()),
                Math.min(heardNanos(openResumable), heardNanos(closedResumable)),
                needsReserve || mayDisplace);
    }

    private static long heardNanos(@Nullable Session session) {
        return session == null ? IdleSessions.NO_SESSION : session.lastHeardNanos;
    }

    void expireResponses(long nowNanos, long ageNanos) {
        oldestNanos = Long.MAX_VALUE;
        for (Session session = open.oldest(); session != null; session = session.later) {
            // Newest first, because the response to a repeated key has the time of the first one.
            for (long number = session.lastNumber; number >= session.responses.firstNumber(); number--) {
                long nanos = session.responses.find(number).timestampNanos();
                if (nowNanos - nanos > ageNanos) {
                    beforeResponsesChange(session);
                    session.responses.dropThrough(number, nowNanos);
                } else {
                    oldestNanos = Math.min(oldestNanos, nanos);
                }
            }
        }
    }

    /** Drops another process's session if it has been idle for longer than the timeout, counting downtime too. */
    void dropIfIdle(Input.OpenSession opening, long nowNanos, long timeoutNanos) {
        Session session = byClient.get(opening.clientId());
        if (session == null || (session.isOpen() && session.openedBy == opening.correlationId())) {
            return;
        }
        if (nowNanos - session.lastHeardNanos > timeoutNanos) {
            drop(session);
        }
    }

    private void drop(Session session) {
        SessionList list = session.list;
        Session before = session.earlier;
        list.remove(session);
        byClient.remove(session.clientId);
        expired.add(session);
        sum();
        summed -= session.summedDigest;
        if (undo.isRecording()) {
            undo.record(() -> {
                byClient.put(session.clientId, session);
                list.putAfter(before, session);
                onChange(session);
            });
        }
    }

    /** Whether the sender may use the client id: the id is unowned or belongs to the sender. */
    boolean isOpenTo(long clientId, Owner sender) {
        Session session = byClient.get(clientId);
        Owner owner = session == null ? expired.ownerOf(clientId) : session.owner;
        return owner.agreesWith(sender);
    }

    void setOwner(Session session, Owner owner) {
        if (session.owner.equals(owner)) {
            return;
        }
        onChange(session);
        if (undo.isRecording()) {
            Owner before = session.owner;
            undo.record(() -> {
                onChange(session);
                session.owner = before;
            });
        }
        session.owner = owner;
        hasOwners |= !owner.isNone();
    }

    /** Whether any session has ever had an owner. */
    boolean hasOwners() {
        return hasOwners;
    }

    /** Returns the client's open session, or null. */
    @Nullable
    Session find(long clientId) {
        Session session = byClient.get(clientId);
        return session != null && session.isOpen() ? session : null;
    }

    /** Returns the client's open session if it has this id and the sender may use it, otherwise null. */
    @Nullable
    Session find(long clientId, long sessionId, Owner sender) {
        Session session = find(clientId);
        return session != null && session.sessionId == sessionId && session.owner.agreesWith(sender) ? session : null;
    }

    /** Opens a session or takes over the client's existing one. Idempotent. Returns null at the session limit. */
    @Nullable
    Session open(Input.OpenSession opening, long nowNanos, int sessionsMax) {
        Session session = byClient.get(opening.clientId());
        if ((session == null || !session.isOpen()) && !hasRoomFor(opening.owner(), sessionsMax)) {
            return null;
        }
        if (session == null) {
            session = newSession(opening.clientId());
            byClient.put(opening.clientId(), session);
            open.append(session);
            recordOpened(session);
        }
        onChange(session);
        recordTouched(session);
        if (!session.isOpen() || session.openedBy != opening.correlationId()) {
            recordSessionId(session);
            session.sessionId = nextSessionId++;
            session.openedBy = opening.correlationId();
        }
        setOwner(session, opening.owner());
        session.lastHeardNanos = nowNanos;
        open.moveToNewest(session);
        return session;
    }

    /**
     * Whether an owner may open one more session. The reserve is closed to an owner that already has as many sessions as it
     * holds, so that one caller cannot lock out the others. Earlier feature levels have no reserve.
     */
    private boolean hasRoomFor(Owner owner, int sessionsMax) {
        int reserve = Math.max(1, sessionsMax / RESERVE_DIVISOR);
        int free = sessionsMax - open.size();
        if (free <= 0 || free > reserve || owner.isNone() || !expired.isEnabled()) {
            return free > 0;
        }
        int held = 0;
        for (Session session = open.oldest(); session != null && held < reserve; session = session.later) {
            if (session.owner.equals(owner)) {
                held++;
            }
        }
        return held < reserve;
    }

    private Session newSession(long clientId) {
        Session session = new Session(clientId, undo);
        ExpiredClients.Client earlier = expired.remove(clientId);
        if (earlier != null) {
            session.lastNumber = earlier.lastNumber();
            session.responses.startAt(earlier.lastNumber() + 1);
        }
        return session;
    }

    /** Whether the session has no requests, but its client id may have had some that are forgotten. */
    boolean mayHaveForgotten(Session session) {
        return session.lastNumber == 0 && expired.mayHaveForgotten(session.clientId);
    }

    /** Closes a session, and retains at most {@code closedMax} closed ones. */
    void close(Session session, long nowNanos, int closedMax) {
        touch(session, nowNanos, session.lastNumber);
        replaceResponses(session);
        recordSessionId(session);
        session.sessionId = Session.CLOSED;
        recordTouched(session);
        closed.moveToNewest(session);
        for (Session oldest = closed.oldest(); oldest != null && closed.size() > closedMax; oldest = closed.oldest()) {
            drop(oldest);
        }
    }

    /** Frees the memory of an empty cache. */
    private void replaceResponses(Session session) {
        ResponseCache before = session.responses;
        session.responses = new ResponseCache(undo);
        session.responses.startAt(session.lastNumber + 1);
        if (undo.isRecording()) {
            undo.record(() -> session.responses = before);
        }
    }

    private void recordOpened(Session session) {
        if (undo.isRecording()) {
            undo.record(() -> {
                byClient.remove(session.clientId);
                session.list.remove(session);
                onChange(session);
            });
        }
    }

    private void recordSessionId(Session session) {
        if (undo.isRecording()) {
            long sessionId = session.sessionId;
            long openedBy = session.openedBy;
            long next = nextSessionId;
            undo.record(() -> {
                session.sessionId = sessionId;
                session.openedBy = openedBy;
                nextSessionId = next;
            });
        }
    }

    /** Records how to restore the time of the session's last input, and its place in its list. */
    void recordTouched(Session session) {
        if (undo.isRecording()) {
            long heardNanos = session.lastHeardNanos;
            SessionList list = session.list;
            Session before = session.earlier;
            undo.record(() -> {
                onChange(session);
                session.lastHeardNanos = heardNanos;
                session.list.remove(session);
                list.putAfter(before, session);
            });
        }
    }

    /** Extends a session and evicts its responses up to {@code acknowledgedThrough}, inclusive. */
    void touch(Session session, long nowNanos, long acknowledgedThrough) {
        beforeResponsesChange(session);
        session.responses.dropThrough(acknowledgedThrough, nowNanos);
        if (session.lastHeardNanos != nowNanos || session.later != null) {
            recordTouched(session);
            session.lastHeardNanos = nowNanos;
            session.list.moveToNewest(session);
        }
    }

    /** Starts announcing a run of inputs to a {@link PipelinedMachine}. Predictions start from the current state. */
    void beginAnnouncement() {
        announcement++;
    }

    /**
     * Predicts whether the request will consume its session's next number after the requests announced before it. Does
     * not change replicated state.
     */
    boolean announce(InputReader submit) {
        Session session = find(submit.clientId(), submit.sessionId(), submit.owner());
        if (session == null) {
            return false;
        }
        if (session.announcement != announcement) {
            session.announcement = announcement;
            session.announcedNumber = session.lastNumber;
            session.announcedOwner = session.owner;
        }
        if (!session.announcedOwner.agreesWith(submit.owner())) {
            return false;
        }
        if (session.announcedOwner.isNone()) {
            session.announcedOwner = submit.owner();
        }
        if (submit.requestNumber() != session.announcedNumber + 1) {
            return false;
        }
        session.announcedNumber++;
        return true;
    }

    /** Consumes the session's next request number and caches the response. */
    void record(Session session, Response response, Settings settings) {
        oldestNanos = Math.min(oldestNanos, response.timestampNanos());
        beforeResponsesChange(session);
        session.responses.add(response);
        consumeNumber(session, settings);
    }

    /** Like {@link #record}, for a request that was just executed at the cursor. Copies the output. */
    void recordExecuted(
            Session session,
            ReplicaCursor cursor,
            long inputDigest,
            long outputDigest,
            Output output,
            Settings settings) {
        beforeResponsesChange(session);
        session.responses.add(
                session.lastNumber + 1, cursor, inputDigest, outputDigest, output.encoded(), output.encodedBytes());
        oldestNanos = Math.min(oldestNanos, cursor.timestampNanos());
        consumeNumber(session, settings);
    }

    private static void consumeNumber(Session session, Settings settings) {
        session.lastNumber++;
        session.responses.limit(settings.answersKept(), settings.answerBytesKept());
    }

    /** Records how to undo any number of changes to the responses, once per mark. */
    private void beforeResponsesChange(Session session) {
        onChange(session);
        if (session.responses.trySave()) {
            long lastNumber = session.lastNumber;
            undo.record(() -> {
                onChange(session);
                session.lastNumber = lastNumber;
            });
        }
    }

    /** Marks the session's digest as stale. */
    private void onChange(Session session) {
        if (!session.isChanged) {
            session.isChanged = true;
            changed.add(session);
        }
    }

    private long sum() {
        for (Session session : changed) {
            long digest = session.digest();
            summed += digest - session.summedDigest;
            session.summedDigest = digest;
            session.isChanged = false;
        }
        changed.clear();
        return summed;
    }

    /** Returns the number of open sessions. */
    int size() {
        return open.size();
    }

    long digest() {
        return sum() + nextSessionId + expired.digest();
    }

    /** Serializes the table. Owners are included only if there has ever been one. */
    void writeTo(DataOutputStream out, SnapshotFormat format) throws IOException {
        boolean withKeys = format.hasKeys();
        if (withKeys) {
            out.writeBoolean(hasOwners);
        }
        out.writeLong(nextSessionId);
        out.writeInt(byClient.size());
        oldestNanos = Long.MAX_VALUE;
        writeTo(out, open, withKeys);
        writeTo(out, closed, withKeys);
    }

    private void writeTo(DataOutputStream out, SessionList list, boolean withKeys) throws IOException {
        for (Session session = list.oldest(); session != null; session = session.later) {
            out.writeLong(session.clientId);
            out.writeLong(session.sessionId);
            out.writeLong(session.openedBy);
            out.writeLong(session.lastNumber);
            out.writeLong(session.lastHeardNanos);
            if (hasOwners) {
                out.writeLong(session.owner.high());
                out.writeLong(session.owner.low());
            }
            out.writeInt(session.responses.size());
            long first = session.responses.firstNumber();
            for (long number = first; number < first + session.responses.size(); number++) {
                writeResponse(out, session.responses.find(number), withKeys);
            }
        }
    }

    void readFrom(DataInputStream in, SnapshotFormat format) throws IOException {
        boolean withKeys = format.hasKeys();
        hasOwners = withKeys ? readFlag(in) : format == SnapshotFormat.WITH_OWNERS;
        byClient.clear();
        open.clear();
        closed.clear();
        summed = 0;
        changed.clear();
        nextSessionId = in.readLong();
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            Session session = readSession(in, withKeys);
            byClient.put(session.clientId, session);
            (session.isOpen() ? open : closed).append(session);
            onChange(session);
        }
        if (byClient.size() != count) {
            throw new IOException("corrupt session table: count=" + count + ", clients=" + byClient.size());
        }
    }

    private static boolean readFlag(DataInputStream in) throws IOException {
        int flag = in.readUnsignedByte();
        if (flag > 1) {
            throw new IOException("corrupt session table: hasOwners=" + flag + ", accepted: 0 or 1");
        }
        return flag == 1;
    }

    private Session readSession(DataInputStream in, boolean withKeys) throws IOException {
        Session session = new Session(in.readLong(), undo);
        session.sessionId = in.readLong();
        session.openedBy = in.readLong();
        session.lastNumber = in.readLong();
        session.lastHeardNanos = in.readLong();
        if (hasOwners) {
            session.owner = new Owner(in.readLong(), in.readLong());
        }
        int responseCount = in.readInt();
        if (responseCount < 0 || responseCount > session.lastNumber) {
            throw new IOException("corrupt session, too many cached responses: clientId=" + session.clientId
                    + ", answers=" + responseCount + ", lastNumber=" + session.lastNumber);
        }
        long first = session.lastNumber - responseCount + 1;
        session.responses.startAt(first);
        for (long number = first; number < first + responseCount; number++) {
            Response response = readResponse(in, withKeys);
            oldestNanos = Math.min(oldestNanos, response.timestampNanos());
            if (response.requestNumber() != number) {
                throw new IOException("cached response out of order: clientId=" + session.clientId + ", requestNumber="
                        + response.requestNumber() + ", expected=" + number);
            }
            session.responses.add(response);
        }
        return session;
    }

    private void writeResponse(DataOutputStream out, Response response, boolean withKeys) throws IOException {
        oldestNanos = Math.min(oldestNanos, response.timestampNanos());
        out.writeLong(response.requestNumber());
        out.writeLong(response.index());
        out.writeLong(response.sequence());
        out.writeLong(response.timestampNanos());
        out.writeLong(response.inputDigest());
        out.writeInt(response.output().length);
        out.write(response.output());
        if (withKeys) {
            out.writeLong(response.resultIndex());
            out.writeByte(response.refusalCode());
        }
    }

    private static Response readResponse(DataInputStream in, boolean withKeys) throws IOException {
        long number = in.readLong();
        long index = in.readLong();
        long sequence = in.readLong();
        long timestampNanos = in.readLong();
        long inputDigest = in.readLong();
        int length = in.readInt();
        // readNBytes allocates only as much as it reads, so a corrupt length is harmless.
        byte[] output = in.readNBytes(Math.max(length, 0));
        if (output.length != length) {
            throw new IOException("cached response is truncated: requestNumber=" + number + ", bytes=" + output.length
                    + ", expected=" + length);
        }
        long outputDigest = sequence == 0 ? 0 : Digest64.of(output);
        long resultIndex = withKeys ? in.readLong() : index;
        OutcomeKind refusal = withKeys ? Response.refusalOf(in.readByte()) : null;
        return new Response(
                number, index, sequence, timestampNanos, inputDigest, outputDigest, output, resultIndex, refusal);
    }
}
