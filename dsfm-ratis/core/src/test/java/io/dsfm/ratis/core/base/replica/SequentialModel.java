package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.log.ExpiredIds;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.KeyLimits;
import io.dsfm.ratis.core.base.log.LegacyKeyLimits;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.outcome.Hex;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The rules of sessions, keys and timers once more, written down without care for speed: maps, and a look at all of them
 * whenever something is to be found. What it says of a log is text, one line for each outcome.
 */
public final class SequentialModel {

    /** What a client was answered. */
    record ModelAnswer(
            long index,
            long sequence,
            long timestampNanos,
            String input,
            String output,
            long bytes,
            OutcomeKind whenResent) {}

    /** A client's session. */
    static final class ModelSession {
        /** 0 once the client has given it back. */
        long id;

        long openedBy;
        long last;
        long heardNanos;
        long closing;
        Owner owner = Owner.NONE;
        final TreeMap<Long, ModelAnswer> answers = new TreeMap<>();
    }

    final Map<Long, ModelSession> sessions = new HashMap<>();
    final Map<Long, Long> deadlines = new HashMap<>();
    private final Counters machine = new Counters.InTree();
    private Settings settings = Settings.INITIAL;
    private final LinkedHashMap<RequestKey, ModelAnswer> keys = new LinkedHashMap<>();
    private KeyLimits keyLimits = KeyLimits.INITIAL;
    /** The start and the end of each outage. */
    private final List<long[]> outages = new ArrayList<>();

    private final Map<Long, ModelSession> expired = new HashMap<>();
    private boolean forgetsExpiredIds;
    private long sessionsOpened;
    private long sessionsClosed;
    private long sequence;
    private long position;
    private long index;
    private long nowNanos;

    List<String> execute(InputBatch batch) {
        List<String> lines = new ArrayList<>();
        index = batch.index();
        nowNanos = Math.max(nowNanos, batch.timestampNanos());
        for (Input input : batch.inputs()) {
            if (input instanceof Input.Downtime downtime) {
                long previousEnd = outages.isEmpty() ? 0 : outages.get(outages.size() - 1)[1];
                outages.add(new long[] {Math.max(previousEnd, nowNanos - downtime.lengthNanos()), nowNanos});
            }
        }
        drop(session -> uptimeSince(session.heardNanos) > settings.sessionTimeoutNanos());
        expireKeys();
        for (Input input : batch.inputs()) {
            if (input instanceof Input.Submit submit) {
                lines.add(submit(submit, batch.bytes()));
            } else if (input instanceof Input.OpenSession open) {
                lines.add(open(open));
            } else if (input instanceof Input.KeepAlive alive) {
                ModelSession session = sessions.get(alive.clientId());
                if (session != null
                        && session.id != 0
                        && session.id == alive.sessionId()
                        && isTheirs(session, alive.owner())) {
                    session.heardNanos = nowNanos;
                }
            } else if (input instanceof Input.CloseSession close) {
                close(close);
            } else if (input instanceof Input.FireTimers fire) {
                fire(fire, lines);
            } else if (input instanceof Input.ChangeSettings change) {
                settings = change.settings();
            } else if (input instanceof Input.ChangeExpiredIds change) {
                forgetsExpiredIds = change.rule() == ExpiredIds.FORGOTTEN;
                expired.keySet().removeIf(client -> forgetsExpiredIds);
            } else if (input instanceof Input.ChangeKeyLimits change) {
                keyLimits = change.limits();
                expireKeys();
            }
        }
        return lines;
    }

    private long uptimeSince(long nanos) {
        long uptime = nowNanos - nanos;
        for (long[] outage : outages) {
            uptime -= Math.max(0, outage[1] - Math.max(outage[0], nanos));
        }
        return uptime;
    }

    private void drop(Predicate<ModelSession> isDropped) {
        sessions.forEach((client, session) -> {
            if (isDropped.test(session) && !outages.isEmpty() && !forgetsExpiredIds) {
                expired.put(client, session);
            }
        });
        sessions.values().removeIf(isDropped);
    }

    private void expireKeys() {
        long expiredNanos = nowNanos - LegacyKeyLimits.expiryNanos(keyLimits);
        keys.values().removeIf(first -> first.timestampNanos() < expiredNanos && !isProtected(first));
        for (RequestKey key : List.copyOf(keys.keySet())) {
            if (keyBytes(first -> true) > keyLimits.softBytesMax() && !isProtected(keys.get(key))) {
                keys.remove(key);
            }
        }
    }

    private boolean isProtected(ModelAnswer first) {
        return uptimeSince(first.timestampNanos()) <= keyLimits.minRetentionNanos();
    }

    private long keyBytes(Predicate<ModelAnswer> counts) {
        return keys.values().stream()
                .filter(counts)
                .mapToLong(first -> (keyLimits.isCompact() ? 52 : 88) + first.bytes())
                .sum();
    }

    private OutcomeKind kindOfKeyed(RequestKey key, String input) {
        ModelAnswer first = keys.get(key);
        if (first != null) {
            return first.input().equals(input) ? OutcomeKind.KEY_REPEATED : OutcomeKind.KEY_REUSED;
        }
        return keyBytes(this::isProtected) < keyLimits.bytesMax() ? OutcomeKind.EXECUTED : OutcomeKind.KEY_TABLE_FULL;
    }

    private String submit(Input.Submit submit, byte[] bytes) {
        ModelSession session = sessions.get(submit.clientId());
        if (session == null || session.id == 0) {
            return line(OutcomeKind.SESSION_EXPIRED, submit.clientId(), submit.requestNumber(), 0, 0, null);
        }
        if (!isTheirs(session, submit.owner())) {
            return line(OutcomeKind.FOREIGN_CLIENT, submit.clientId(), submit.requestNumber(), 0, 0, null);
        }
        if (session.id != submit.sessionId()) {
            return line(OutcomeKind.SESSION_SUPERSEDED, submit.clientId(), submit.requestNumber(), 0, 0, null);
        }
        session.owner = session.owner.equals(Owner.NONE) ? submit.owner() : session.owner;
        session.heardNanos = nowNanos;
        session.answers.keySet().removeIf(number -> number <= submit.acknowledgedThrough());
        byte[] input = new byte[submit.length()];
        System.arraycopy(bytes, submit.offset(), input, 0, input.length);
        OutcomeKind kind = kind(submit, session, Hex.of(input));
        if (kind == OutcomeKind.EXECUTED && submit.key() != null) {
            kind = kindOfKeyed(submit.key(), Hex.of(input));
        }
        if (submit.requestNumber() == session.last + 1) {
            session.last = submit.requestNumber();
            session.answers.put(session.last, answer(kind, submit, input));
            while (session.answers.size() > settings.answersKept()
                    || session.answers.size() > 1 && sum(session, ModelAnswer::bytes) > settings.answerBytesKept()) {
                session.answers.pollFirstEntry();
            }
        }
        boolean isAnswered = kind != OutcomeKind.OUT_OF_ORDER
                && kind != OutcomeKind.ANSWER_FORGOTTEN
                && kind != OutcomeKind.NUMBER_REUSED;
        return line(
                kind,
                submit.clientId(),
                submit.requestNumber(),
                kind == OutcomeKind.OUT_OF_ORDER ? session.last + 1 : 0,
                0,
                isAnswered ? session.answers.get(submit.requestNumber()) : null);
    }

    private static boolean isTheirs(ModelSession session, Owner sender) {
        return session.owner.equals(Owner.NONE) || sender.equals(Owner.NONE) || session.owner.equals(sender);
    }

    private static OutcomeKind kind(Input.Submit submit, ModelSession session, String input) {
        if (submit.requestNumber() > session.last) {
            if (submit.requestNumber() > session.last + 1) {
                return OutcomeKind.OUT_OF_ORDER;
            }
            return submit.skip() ? OutcomeKind.SKIPPED : OutcomeKind.EXECUTED;
        }
        ModelAnswer before = session.answers.get(submit.requestNumber());
        if (before == null) {
            return OutcomeKind.ANSWER_FORGOTTEN;
        } else if (before.sequence() == 0) {
            return before.whenResent();
        }
        return submit.skip() || before.input().equals(input) ? OutcomeKind.REPEATED : OutcomeKind.NUMBER_REUSED;
    }

    private ModelAnswer answer(OutcomeKind kind, Input.Submit submit, byte[] input) {
        if (kind == OutcomeKind.KEY_REPEATED) {
            return keys.get(submit.key());
        } else if (kind != OutcomeKind.EXECUTED) {
            return new ModelAnswer(index, 0, nowNanos, "", "", 0, kind);
        }
        sequence++;
        Recorder recorder = new Recorder(submit.clientId());
        machine.execute(recorder, ByteBuffer.wrap(input), recorder);
        ModelAnswer answer = new ModelAnswer(
                index, sequence, nowNanos, Hex.of(input), recorder.text(), recorder.bytes, OutcomeKind.REPEATED);
        if (submit.key() != null) {
            keys.put(submit.key(), answer);
        }
        return answer;
    }

    private void close(Input.CloseSession close) {
        ModelSession session = sessions.get(close.clientId());
        if (session == null
                || session.id == 0
                || session.id != close.sessionId()
                || !isTheirs(session, close.owner())) {
            return;
        }
        session.id = 0;
        session.heardNanos = nowNanos;
        session.closing = ++sessionsClosed;
        session.answers.clear();
        List<ModelSession> closed = sessions.values().stream()
                .filter(other -> other.id == 0)
                .sorted(Comparator.comparingLong(other -> -other.closing))
                .toList();
        drop(closed.subList(Math.min(closed.size(), settings.sessionsMax()), closed.size())::contains);
    }

    private String open(Input.OpenSession open) {
        ModelSession session = sessions.get(open.clientId());
        ModelSession earlier = session == null ? expired.get(open.clientId()) : session;
        if (earlier != null && !isTheirs(earlier, open.owner())) {
            return line(OutcomeKind.FOREIGN_CLIENT, open.clientId(), 0, 0, open.correlationId(), null);
        }
        boolean isNewProcess = session != null && (session.id == 0 || session.openedBy != open.correlationId());
        if (forgetsExpiredIds && isNewProcess && nowNanos - session.heardNanos > settings.sessionTimeoutNanos()) {
            sessions.remove(open.clientId());
            session = null;
            earlier = null;
        }
        if ((session == null || session.id == 0) && isFullFor(open.owner())) {
            return line(
                    OutcomeKind.SESSIONS_FULL, open.clientId(), 0, settings.sessionsMax(), open.correlationId(), null);
        }
        if (session == null) {
            session = new ModelSession();
            session.last = earlier == null ? 0 : earlier.last;
        }
        session.owner = open.owner();
        sessions.put(open.clientId(), session);
        if (session.id == 0 || session.openedBy != open.correlationId()) {
            session.id = ++sessionsOpened;
            session.openedBy = open.correlationId();
        }
        session.heardNanos = nowNanos;
        return line(OutcomeKind.SESSION_OPENED, open.clientId(), session.last, session.id, open.correlationId(), null);
    }

    private boolean isFullFor(Owner owner) {
        List<ModelSession> opened =
                sessions.values().stream().filter(other -> other.id != 0).toList();
        long held = opened.stream().filter(other -> other.owner.equals(owner)).count();
        int reserve = Math.max(1, settings.sessionsMax() / 10);
        boolean hasItsShare = !outages.isEmpty() && !owner.equals(Owner.NONE) && held >= reserve;
        return opened.size() >= settings.sessionsMax() - (hasItsShare ? reserve : 0);
    }

    private void fire(Input.FireTimers fire, List<String> lines) {
        for (int i = 0; i < fire.limit(); i++) {
            Long due = deadlines.keySet().stream()
                    .filter(id -> deadlines.get(id) <= nowNanos)
                    .min(Comparator.<Long, Long>comparing(deadlines::get).thenComparing(id -> id))
                    .orElse(null);
            if (due == null) {
                return;
            }
            deadlines.remove(due);
            sequence++;
            Recorder recorder = new Recorder(InputContext.NO_CLIENT);
            machine.onTimer(recorder, due, recorder);
            ModelAnswer answer = new ModelAnswer(
                    index, sequence, nowNanos, "", recorder.text(), recorder.bytes, OutcomeKind.TIMER_FIRED);
            lines.add(line(OutcomeKind.TIMER_FIRED, InputContext.NO_CLIENT, due, 0, 0, answer));
        }
    }

    /** How many sequences there are. */
    long sequence() {
        return sequence;
    }

    long nowNanos() {
        return nowNanos;
    }

    private static long sum(ModelSession session, ToLongFunction<ModelAnswer> field) {
        return session.answers.values().stream().mapToLong(field).sum();
    }

    private String line(
            OutcomeKind kind, long client, long number, long detail, long correlation, @Nullable ModelAnswer answer) {
        return line(kind, ++position, index, client, number, detail, correlation)
                + (answer == null
                        ? ""
                        : answer(answer.index(), answer.sequence(), answer.timestampNanos(), answer.output()));
    }

    /** The line for an outcome of a {@link Replica}. */
    public static String line(Outcome outcome) {
        Response answer = outcome.response();
        String line = line(
                outcome.kind(),
                outcome.position(),
                outcome.logIndex(),
                outcome.clientId(),
                outcome.number(),
                outcome.kind() == OutcomeKind.SESSION_OPENED ? outcome.sessionId() : outcome.detail(),
                outcome.correlationId());
        return answer == null
                ? line
                : line + answer(answer.resultIndex(), answer.sequence(), answer.timestampNanos(), output(answer));
    }

    private static String output(Response answer) {
        if (answer.isSkipped()) {
            return "";
        }
        OutputReader reader = new OutputReader(answer.output());
        StringBuilder text = new StringBuilder(Hex.of(reader.reply()));
        for (int i = 0; i < reader.eventCount(); i++) {
            reader.nextEvent(
                    (type, payload) -> text.append(' ').append(type).append(':').append(Hex.of(payload)));
        }
        return text.toString();
    }

    private static String line(
            OutcomeKind kind, long position, long index, long client, long number, long detail, long correlation) {
        return position + " " + kind + " @" + index + " client " + client + " number " + number + " detail " + detail
                + " correlation " + correlation;
    }

    private static String answer(long index, long sequence, long timestampNanos, String output) {
        return " answered @" + index + " #" + sequence + " at " + timestampNanos + ": " + output;
    }

    /** Writes down what the machine gives. */
    private final class Recorder implements InputContext, Outputs {
        private final long clientId;
        private final StringBuilder events = new StringBuilder();
        private String reply = "";
        private long bytes = 12;

        Recorder(long clientId) {
            this.clientId = clientId;
        }

        String text() {
            return reply + events;
        }

        @Override
        public long index() {
            return index;
        }

        @Override
        public long sequence() {
            return sequence;
        }

        @Override
        public long timestampNanos() {
            return nowNanos;
        }

        @Override
        public long clientId() {
            return clientId;
        }

        @Override
        public void reply(byte[] data, int offset, int length) {
            reply = Hex.of(ByteBuffer.wrap(data, offset, length));
            bytes += length;
        }

        @Override
        public void event(int type, byte[] data, int offset, int length) {
            events.append(' ').append(type).append(':').append(Hex.of(ByteBuffer.wrap(data, offset, length)));
            bytes += 8L + length;
        }

        @Override
        public void scheduleTimer(long timerId, long deadlineNanos) {
            deadlines.put(timerId, deadlineNanos);
            bytes += 17;
        }

        @Override
        public void cancelTimer(long timerId) {
            deadlines.remove(timerId);
            bytes += 9;
        }
    }
}
