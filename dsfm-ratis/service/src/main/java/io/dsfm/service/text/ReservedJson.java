package io.dsfm.service.text;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.wire.CallMessages.Call;
import io.dsfm.service.wire.CallMessages.CallReply;
import io.dsfm.service.wire.CallMessages.EncodedOutcome;
import io.dsfm.service.wire.CallMessages.Item;
import io.dsfm.service.wire.CallMessages.Receipt;
import io.dsfm.service.wire.Fields;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Shows the inputs of {@code calls.proto} and their replies to a person. The requests and responses inside them are decoded,
 * and most of the protocol's bookkeeping is left out.
 *
 * <p>Threading: immutable.
 */
final class ReservedJson {

    private final Schema schema;
    private final MessagePrinter printer;

    ReservedJson(Schema schema, MessagePrinter printer) {
        this.schema = schema;
        this.printer = printer;
    }

    /** Returns null unless this is a well-formed input with a reserved name. */
    @Nullable
    JsonObject input(String name, byte[] body) {
        try {
            return switch (name) {
                case Call.NAME -> call(Call.read(Fields.of(body)));
                case CallReply.NAME -> callReply(CallReply.read(Fields.of(body)));
                case "$Found" -> found(Fields.of(body));
                case "$Open" ->
                    withStrings(new JsonObject(), "group_ids", Fields.of(body).strings(1));
                case "$Continue" -> resume(Fields.of(body));
                case "$Resolve" -> resolve(Fields.of(body));
                default -> name.startsWith("$") && body.length == 0 ? new JsonObject() : null;
            };
        } catch (Rejection malformed) {
            return null;
        }
    }

    /** Returns null unless this is a well-formed response to an input with a reserved name. */
    @Nullable
    JsonObject response(String name, byte[] response) {
        try {
            return switch (name) {
                case Call.NAME, CallReply.NAME -> receipt(Receipt.read(Fields.of(response)));
                case "$Found", "$Open" -> description(Fields.of(response));
                case "$Continue", "$Resolve" -> pair(Fields.of(response));
                default -> null;
            };
        } catch (Rejection malformed) {
            return null;
        }
    }

    private JsonObject call(Call call) {
        JsonObject json = new JsonObject();
        json.addProperty("from", call.from());
        addItem(json, call.item());
        addUnlessEmpty(json, "denial", call.denial());
        return json;
    }

    private JsonObject callReply(CallReply reply) {
        JsonObject json = new JsonObject();
        json.addProperty("peer", reply.peer());
        addItem(json, reply.item());
        addReceipt(json, reply.item().method(), reply.receipt());
        return json;
    }

    private JsonObject receipt(Receipt receipt) {
        JsonObject json = new JsonObject();
        addUnlessEmpty(json, "method", receipt.method());
        addReceipt(json, receipt.method(), receipt);
        return json;
    }

    private void addItem(JsonObject json, Item item) {
        if (item.number() == 0) {
            json.addProperty("greeting", true);
            return;
        }
        json.addProperty("number", item.number());
        json.addProperty("method", item.method());
        json.add("request", message(item.method(), MethodDescriptor::getInputType, item.request()));
    }

    private void addReceipt(JsonObject json, String method, Receipt receipt) {
        if (receipt.outcome() == null) {
            json.addProperty("receipt", receipt.kind().name());
        } else {
            addOutcome(json, method, receipt.outcome());
        }
        addUnlessEmpty(json, "detail", receipt.detail());
    }

    private void addOutcome(JsonObject json, String method, EncodedOutcome outcome) {
        Code code = outcome.code();
        if (code == null) {
            json.add("response", message(method, MethodDescriptor::getOutputType, outcome.response()));
            return;
        }
        JsonObject rejection = new JsonObject();
        rejection.addProperty("code", code.name());
        rejection.addProperty("message", outcome.message());
        json.add("rejected", rejection);
    }

    private static JsonObject found(Fields found) {
        JsonObject json = new JsonObject();
        json.addProperty("name", found.string(1));
        json.addProperty("group_id", found.string(2));
        withStrings(json, "shards", found.strings(3));
        return found.strings(4).isEmpty() ? json : withStrings(json, "recorded_ids", found.strings(4));
    }

    private static JsonObject description(Fields description) {
        return withStrings(found(description.message(1)), "group_ids", description.strings(2));
    }

    private static JsonObject resume(Fields request) {
        JsonObject json = new JsonObject();
        json.addProperty("peer", request.string(1));
        json.addProperty("own_history", Long.toString(request.fixed(2)));
        json.addProperty("peer_history", Long.toString(request.fixed(3)));
        return json;
    }

    private JsonObject resolve(Fields request) {
        JsonObject json = new JsonObject();
        json.addProperty("peer", request.string(1));
        json.addProperty("number", request.number(3));
        EncodedOutcome outcome = EncodedOutcome.readFrom(request, 4);
        if (outcome != null) {
            addOutcome(json, "", outcome);
        }
        json.addProperty("drop", request.number(5) != 0);
        return json;
    }

    private static JsonObject pair(Fields pair) {
        JsonObject json = new JsonObject();
        json.addProperty("peer", pair.string(1));
        addUnlessEmpty(json, "stopped", pair.string(3));
        json.addProperty("pending_calls", pair.number(6));
        json.addProperty("unresolved_calls", pair.number(9));
        return json;
    }

    /** A call to another service names no type, so this takes the first method of that name whose type fits the bytes. */
    private JsonElement message(String method, Function<MethodDescriptor, Descriptor> type, byte[] bytes) {
        List<DynamicMessage> readings = schema.methodsOfAllServices(method).stream()
                .flatMap(candidate -> parse(type.apply(candidate), bytes).stream())
                .toList();
        if (readings.isEmpty()) {
            JsonObject unknown = new JsonObject();
            addUnlessEmpty(unknown, "@unknown", HexFormat.of().formatHex(bytes));
            return unknown;
        }
        return printer.print(readings.stream()
                .filter(message -> message.getUnknownFields().asMap().isEmpty())
                .findFirst()
                .orElse(readings.get(0)));
    }

    private static Optional<DynamicMessage> parse(Descriptor type, byte[] bytes) {
        try {
            return Optional.of(DynamicMessage.parseFrom(type, bytes));
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    private static JsonObject withStrings(JsonObject json, String name, List<String> values) {
        JsonArray array = new JsonArray();
        values.forEach(array::add);
        json.add(name, array);
        return json;
    }

    private static void addUnlessEmpty(JsonObject json, String name, String value) {
        if (!value.isEmpty()) {
            json.addProperty(name, value);
        }
    }
}
