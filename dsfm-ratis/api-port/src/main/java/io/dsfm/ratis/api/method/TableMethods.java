package io.dsfm.ratis.api.method;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.CallOptions;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.api.call.UnaryMethod;
import io.dsfm.ratis.api.forward.Forwarding;
import io.dsfm.ratis.api.v1.CloseViewRequest;
import io.dsfm.ratis.api.v1.CloseViewResponse;
import io.dsfm.ratis.api.v1.ListTablesRequest;
import io.dsfm.ratis.api.v1.ListTablesResponse;
import io.dsfm.ratis.api.v1.Position;
import io.dsfm.ratis.api.v1.ReadTableRequest;
import io.dsfm.ratis.api.v1.ReadTableResponse;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.network.access.ReadLog;
import io.dsfm.ratis.network.api.ApiHost;
import io.dsfm.ratis.network.api.TableFormat;
import io.dsfm.ratis.proto.TableInfo;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import io.dsfm.ratis.proto.TableRow;
import io.dsfm.service.Table;
import io.dsfm.service.schema.IndexEntry;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.text.JsonMessages;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The methods of {@code dsfm.v1.Group} that read a service's tables. Views are on the leader, so any node serves them. */
record TableMethods(ApiHost host, Forwarding forwarder, ReadLog reads) {
    private static final int ROWS_DEFAULT = 100;
    private static final int ROWS_MAX = 1_000;
    private static final JsonMessages PLAIN = new JsonMessages(GroupMethods.SERVICE.getFile());

    List<UnaryMethod> all(@Nullable Schema schema) {
        JsonMessages rows = schema == null ? PLAIN : new JsonMessages(schema);
        return List.of(
                method("ListTables", PLAIN, this::list),
                method("ReadTable", rows, this::read),
                method("CloseView", PLAIN, this::close));
    }

    private UnaryMethod method(String name, JsonMessages json, UnaryMethod.Body body) {
        return new UnaryMethod(GroupMethods.SERVICE.findMethodByName(name), json, (request, options) -> {
            Checks.requireRight(host, options.caller(), Right.INSPECT);
            Checks.requireSize(host, request.length);
            return body.run(request, options);
        });
    }

    private CompletableFuture<Answer> list(byte[] bytes, CallOptions options) throws Refusal {
        var request = Checks.parse(ListTablesRequest.getDefaultInstance(), bytes);
        return forwarder.readTables(TableRequest.newBuilder().setKeep(request.getOpenView()), options, page -> {
            var response = ListTablesResponse.newBuilder().setPosition(position(page));
            for (TableInfo table : page.getTablesList()) {
                response.addTablesBuilder()
                        .setName(table.getName())
                        .setKeyType(table.getKeyType())
                        .setRowType(table.getRowType())
                        .setRows(table.getRows())
                        .setBytes(table.getSizeBytes())
                        .setIncomplete(table.getIncomplete());
            }
            return ok(response.setView(request.getOpenView() ? page.getView() : 0));
        });
    }

    private CompletableFuture<Answer> close(byte[] bytes, CallOptions options) throws Refusal {
        long view = Checks.parse(CloseViewRequest.getDefaultInstance(), bytes).getView();
        return forwarder.readTables(
                TableRequest.newBuilder().setView(view), options, page -> ok(CloseViewResponse.newBuilder()));
    }

    private CompletableFuture<Answer> read(byte[] bytes, CallOptions options) throws Refusal {
        var request = Checks.parse(ReadTableRequest.getDefaultInstance(), bytes);
        var read = TableRequest.newBuilder().setView(request.getView()).setKeep(request.getView() != 0);
        return forwarder.readTables(read, options, description -> {
            TableInfo table = TableFormat.find(description.getTablesList(), request.getTable());
            TableFormat format = new TableJson(description);
            if (request.hasKey() || request.hasPrefix()) {
                Value key = request.hasKey() ? request.getKey() : request.getPrefix();
                String text = key.hasStringValue() ? key.getStringValue() : json(key);
                byte[] prefix = format.parseKey(table.getKeyType(), text, request.hasPrefix());
                checkArgument(prefix.length <= Table.KEY_BYTES_MAX, "key too long, accepted: up to 4 KiB");
                read.setPrefix(ByteString.copyFrom(prefix));
            }
            read.setTable(table.getName()).setFrom(request.getPageToken());
            read.setLimit(request.getLimit() <= 0 ? ROWS_DEFAULT : Math.min(request.getLimit(), ROWS_MAX));
            return forwarder.readTables(read, options, page -> {
                // The leader logs this read too, but sees this node as the reader.
                reads.onTableRead(options.caller(), null, table.getName());
                return ok(rows(table, format, page));
            });
        });
    }

    private static String json(Value key) {
        if (key.hasListValue()) {
            return key.getListValue().getValuesList().stream()
                    .map(TableMethods::json)
                    .toList()
                    .toString();
        }
        if (key.hasStringValue()) {
            return JsonMessages.quote(key.getStringValue());
        }
        double number = key.getNumberValue();
        boolean isExactInteger = key.hasNumberValue() && Math.abs(number) <= TableJson.EXACT_MAX && number % 1 == 0;
        checkArgument(
                isExactInteger,
                "invalid key, accepted: strings, whole numbers below 2^53, and lists; quote a larger number");
        return Long.toString((long) number);
    }

    private static Message.Builder rows(TableInfo table, TableFormat format, TablePage page) {
        var response = ReadTableResponse.newBuilder().setPosition(position(page));
        try {
            for (TableRow stored : page.getRowsList()) {
                var row = response.addRowsBuilder();
                JsonFormat.parser()
                        .merge(format.key(table.getKeyType(), stored.getKey().toByteArray()), row.getKeyBuilder());
                if (table.getName().equals(TableFormat.TIMERS)) {
                    row.getRowBuilder().mergeFrom(stored.getValue());
                } else if (!table.getRowType().equals(IndexEntry.NAME)) { // empty, and not in every version's schema
                    row.getRowBuilder()
                            .setTypeUrl("type.googleapis.com/" + table.getRowType())
                            .setValue(stored.getValue());
                }
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
        return response.setNextPageToken(page.getNext())
                .setIncomplete(page.getTables(0).getIncomplete());
    }

    private static Position.Builder position(TablePage page) {
        return Position.newBuilder()
                .setGroupId(page.getGroupIdentity())
                .setSequence(page.getSequence())
                .setChainDigest(page.getChainDigest());
    }

    private static CompletableFuture<Answer> ok(Message.Builder response) {
        return CompletableFuture.completedFuture(Answer.ok(response.build().toByteArray(), Answer.NO_SEQUENCE));
    }
}
