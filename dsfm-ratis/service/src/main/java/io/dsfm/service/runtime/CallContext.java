package io.dsfm.service.runtime;

import com.google.protobuf.Message;
import io.dsfm.service.Context;
import io.dsfm.service.wire.Canonical;
import io.dsfm.service.wire.Envelope;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** The {@link Context} of a service object, reused for every call. */
final class CallContext implements Context {

    private static final Duration LAST_DEADLINE = Duration.ofNanos(Long.MAX_VALUE);
    private static final String GROUP_CALLER_PREFIX = "dsfm:";

    /** Shared, because the test kit creates thousands of instances. */
    private static volatile boolean hasWarned;

    private final Definition definition;
    private final Rows rows;
    private final Access access;
    private final SystemTables system;
    private final Founding founding;
    private final Effects effects;
    private final Sender sender;
    private final StableRandom random = new StableRandom(this::requireCall);
    private final Map<String, Integer> eventTypes = new HashMap<>();
    private long timestampNanos;
    private long clientId;
    private long sequence;
    private boolean isReplay;

    /** Asked only if the handler asks, because older nodes lack {@link InputContext#caller}. Null in a query. */
    private @Nullable InputContext current;

    private String queryCaller = "";
    /** The group on whose behalf the handler runs, or empty. */
    private String peer = "";
    /** A reply handler cannot be retried by anyone, so the backlog does not limit it. */
    private boolean isReply;

    CallContext(
            Definition definition,
            Rows rows,
            Access access,
            SystemTables system,
            Founding founding,
            Effects effects,
            Sender sender) {
        this.definition = definition;
        this.rows = rows;
        this.access = access;
        this.system = system;
        this.founding = founding;
        this.effects = effects;
        this.sender = sender;
    }

    void onQuery(String caller) {
        current = null;
        queryCaller = caller;
        peer = "";
    }

    void onInput(InputContext input) {
        current = input;
        timestampNanos = input.timestampNanos();
        clientId = input.clientId();
        sequence = input.sequence();
        isReplay = input.isReplay();
        peer = "";
        isReply = false;
        restart();
    }

    /** Makes a group the caller of this input. */
    void onCallFrom(String group) {
        peer = group;
    }

    /** Notes that this input runs a reply handler. */
    void onReply() {
        isReply = true;
    }

    /** Returns to the start of the input. */
    void restart() {
        random.seed(Digest64.append(sequence, timestampNanos));
    }

    @Override
    public Instant now() {
        requireCall();
        return Instant.ofEpochSecond(0, timestampNanos);
    }

    @Override
    public long clientId() {
        requireCall();
        return clientId;
    }

    @Override
    public String caller() {
        requireCallOrQuery();
        if (!peer.isEmpty()) {
            return GROUP_CALLER_PREFIX + peer;
        }
        String caller = current == null ? queryCaller : current.caller();
        if (caller.isEmpty() && !hasWarned && (current == null || !isReplay && clientId != InputContext.NO_CLIENT)) {
            hasWarned = true;
            definition
                    .log()
                    .warn("a handler read an empty caller(); only tokens and client certificates identify callers");
        }
        return caller;
    }

    @Override
    public long sequence() {
        requireCall();
        return sequence;
    }

    @Override
    public long nextId() {
        requireCall();
        return founding.nextId();
    }

    @Override
    public RandomGenerator random() {
        requireCall();
        return random;
    }

    @Override
    public Logger log() {
        requireCall();
        return isReplay ? NOPLogger.NOP_LOGGER : definition.log();
    }

    @Override
    public void emit(Message event) {
        addEvent(null, event);
    }

    @Override
    public void emit(Audience audience, Message event) {
        addEvent(Objects.requireNonNull(audience, "the audience is null"), event);
    }

    private void addEvent(@Nullable Audience audience, Message event) {
        requireCall();
        String name = Objects.requireNonNull(event, "the event is null")
                .getDescriptorForType()
                .getFullName();
        int type = eventType(name);
        byte[] bytes = new Envelope(name, Canonical.encode(event)).encode();
        if (audience == null) {
            effects.event(type, bytes);
        } else {
            effects.event(audience, type, bytes);
        }
    }

    @Override
    public long schedule(Instant deadline, Message timer) {
        requireCall();
        Objects.requireNonNull(deadline, "the deadline is null");
        return scheduleAfter(0, Duration.ofSeconds(deadline.getEpochSecond(), deadline.getNano()), timer);
    }

    @Override
    public long schedule(Duration delay, Message timer) {
        requireCall();
        return scheduleAfter(timestampNanos, Objects.requireNonNull(delay, "the delay is null"), timer);
    }

    @Override
    public boolean cancel(long timerId) {
        requireCall();
        if (system.removeTimer(timerId) == null) {
            return false;
        }
        effects.cancel(timerId);
        return true;
    }

    @Override
    public void send(String method, Message request) {
        requireCall();
        sender.sendToOwner(method, request, timestampNanos, !isReply);
    }

    @Override
    public void send(String group, String method, Message request) {
        requireCall();
        sender.send(group, method, request, timestampNanos, !isReply);
    }

    @Override
    public boolean isLocal(String method, Message request) {
        requireCallOrQuery();
        return founding.isLocal(method, request);
    }

    @Override
    public String shard() {
        requireCallOrQuery();
        return founding.shard();
    }

    private long scheduleAfter(long startNanos, Duration delay, Message timer) {
        String type = Objects.requireNonNull(timer, "the timer is null")
                .getDescriptorForType()
                .getFullName();
        long id = system.addTimer(type, Canonical.encode(timer));
        effects.schedule(id, deadlineNanos(startNanos, delay));
        return id;
    }

    /** Limits a deadline to the range of log time, which is from 1970 to 2262. */
    private static long deadlineNanos(long startNanos, Duration delay) {
        if (delay.compareTo(LAST_DEADLINE.minusNanos(startNanos)) >= 0) {
            return Long.MAX_VALUE;
        }
        return delay.compareTo(Duration.ofNanos(-startNanos)) <= 0 ? 0 : startNanos + delay.toNanos();
    }

    private int eventType(String name) {
        Integer type = eventTypes.get(name);
        if (type == null) {
            if (definition.schema().message(name) == null) {
                throw new IllegalArgumentException("unknown event type: type=" + name + "; declare it in "
                        + definition.schema().service().getFile().getName() + ", or import its file there");
            }
            type = Envelope.eventType(name);
            eventTypes.put(name, type);
        }
        return type;
    }

    private void requireCallOrQuery() {
        if (!access.isIn(Access.Phase.QUERY)) {
            requireCall();
        }
    }

    private void requireCall() {
        if (!access.isIn(Access.Phase.COMMAND)) {
            throw new IllegalStateException(
                    "a Context can be used only during a command or timer handler, and only on its thread"
                            + "; a query can use only the caller and the shard");
        }
        rows.poll();
    }
}
