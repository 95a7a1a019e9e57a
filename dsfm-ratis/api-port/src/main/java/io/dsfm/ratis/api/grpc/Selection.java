package io.dsfm.ratis.api.grpc;

import static com.google.protobuf.UnsafeByteOperations.unsafeWrap;

import com.google.protobuf.Any;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.api.v1.Event;
import io.dsfm.ratis.api.v1.Position;
import io.dsfm.ratis.api.v1.Result;
import io.dsfm.ratis.api.v1.SubscribeRequest;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.service.Rejection;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.wire.Envelope;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Recipient;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a subscriber has asked for: where to start, and which results and events to get.
 *
 * @param from the first sequence, {@link StreamOptions#NEXT} or {@link StreamOptions#OLDEST}
 * @param groupId the expected group id; empty for any
 * @param chainDigest the expected chain digest before the first sequence; null for any
 * @param clients the client ids; empty for all
 * @param types the event types that were asked for by number
 * @param names the events that were asked for by name
 * @param recipient the subscriber, if it has asked for its own events; null for complete results
 */
record Selection(
        long from,
        String groupId,
        @Nullable Long chainDigest,
        Set<Long> clients,
        Set<Integer> types,
        Set<String> names,
        @Nullable Recipient recipient) {

    private static final int TYPE_MAX = 0xffff;
    private static final String TYPE_URL_PREFIX = "type.googleapis.com/";

    /** Validates a request; {@code schema} is null unless the state machine is a service. */
    static Selection of(SubscribeRequest request, Caller caller, @Nullable Schema schema) throws Refusal {
        boolean isOwn = request.getOwnEvents();
        if (isOwn && request.getClientIdsCount() > 0) {
            throw Refusal.invalid("own_events cannot be combined with client_ids");
        }
        int events = request.getEventTypesCount() + request.getEventNamesCount();
        if (Math.max(events, request.getClientIdsCount()) > ResultFilter.NAMES_MAX) {
            throw Refusal.invalid("filter too large: clients=" + request.getClientIdsCount() + ", events=" + events
                    + ", accepted: up to " + ResultFilter.NAMES_MAX + " of each");
        }
        for (int type : request.getEventTypesList()) {
            if (type < 0 || type > TYPE_MAX) {
                throw invalid("event_types", Integer.toUnsignedString(type), "0 to " + TYPE_MAX);
            }
        }
        for (String name : request.getEventNamesList()) {
            if (schema == null) {
                throw invalid("event_names", Refusal.quote(name), "none, use event_types for this state machine");
            }
            if (schema.message(name) == null) {
                throw invalid(
                        "event_names",
                        Refusal.quote(name),
                        "the full name of a message in "
                                + schema.service().getFile().getName() + " or its imports, including the package");
            }
        }
        Position after = request.getAfter();
        if (!after.getGroupId().matches("|[0-9a-fA-F]{16}")) {
            throw invalid("after.group_id", Refusal.quote(after.getGroupId()), "16 hexadecimal digits");
        }
        return new Selection(
                from(request),
                after.getGroupId().toLowerCase(Locale.ROOT),
                after.hasChainDigest() ? after.getChainDigest() : null,
                Set.copyOf(request.getClientIdsList()),
                Set.copyOf(request.getEventTypesList()),
                Set.copyOf(request.getEventNamesList()),
                isOwn ? Recipient.named(caller.identity()) : null);
    }

    private static long from(SubscribeRequest request) throws Refusal {
        if (request.hasAfter()) {
            long last = request.getAfter().getSequence();
            if (last < 0 || last == Long.MAX_VALUE) {
                throw invalid("after.sequence", Long.toUnsignedString(last), "0 to " + (Long.MAX_VALUE - 1));
            }
            return last + 1;
        }
        if (request.hasFromSequence()) {
            long first = request.getFromSequence();
            if (first < 1) {
                throw invalid("from_sequence", Long.toUnsignedString(first), "1 to " + Long.MAX_VALUE);
            }
            return first;
        }
        return request.getFromOldest() ? StreamOptions.OLDEST : StreamOptions.NEXT;
    }

    private static Refusal invalid(String field, String value, String accepted) {
        return Refusal.invalid("invalid field: " + field + "=" + value + ", accepted: " + accepted);
    }

    /** Returns the filter for the node. It may pass too much, because two names can have the same type. */
    ResultFilter filter() {
        Set<Integer> all = new HashSet<>(types);
        names.forEach(name -> all.add(Envelope.eventType(name)));
        return new ResultFilter(clients, all, recipient);
    }

    /** Converts a result that has passed {@link #filter}. Returns null if none of its events was asked for after all. */
    @Nullable
    Result convert(StreamResult result, boolean isService) {
        Result.Builder converted = Result.newBuilder()
                .setSequence(result.sequence())
                .setTimestampNanos(result.timestampNanos())
                .setClientId(result.clientId())
                .setNumber(result.number())
                .setChainDigest(result.chainDigest())
                .setReply(unsafeWrap(result.reply()));
        for (StreamResult.Event event : result.events()) {
            Envelope envelope = isService ? envelope(event) : null;
            if (names.isEmpty()
                    || types.contains(event.type())
                    || envelope != null && names.contains(envelope.name())) {
                Event.Builder added = Event.newBuilder().setType(event.type()).setPayload(unsafeWrap(event.payload()));
                if (envelope != null) {
                    added.setMessage(Any.newBuilder()
                            .setTypeUrl(TYPE_URL_PREFIX + envelope.name())
                            .setValue(unsafeWrap(envelope.body())));
                }
                if (event.audience() != null) {
                    describe(event.audience(), added);
                }
                converted.addEvents(added);
            }
        }
        return names.isEmpty() || converted.getEventsCount() > 0 ? converted.build() : null;
    }

    private static void describe(Audience audience, Event.Builder event) {
        var described = event.getAudienceBuilder().setEverybody(audience.isEverybody());
        for (Recipient each : audience.recipients()) {
            if (each.caller().isEmpty()) {
                described.addClientIds(each.clientId());
            } else {
                described.addCallers(each.caller());
            }
        }
    }

    /** Returns null for an event from a version that was not a service yet. */
    private static @Nullable Envelope envelope(StreamResult.Event event) {
        try {
            Envelope envelope = Envelope.decode(ByteBuffer.wrap(event.payload()));
            return Envelope.eventType(envelope.name()) == event.type() ? envelope : null;
        } catch (Rejection e) {
            return null;
        }
    }
}
