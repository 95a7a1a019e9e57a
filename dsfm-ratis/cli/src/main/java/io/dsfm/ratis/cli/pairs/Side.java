package io.dsfm.ratis.cli.pairs;

import com.google.protobuf.Message;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.connect.Formats;
import io.dsfm.ratis.cli.connect.GroupAnswers;
import io.dsfm.ratis.cli.connect.GroupFormats;
import io.dsfm.ratis.cli.connect.GroupHistory;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Release;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.ShardDescriptions;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.proto.Calls.Found;
import io.dsfm.ratis.proto.Calls.Item;
import io.dsfm.ratis.proto.Calls.OutboxRequest;
import io.dsfm.ratis.proto.Calls.Outcome;
import io.dsfm.ratis.proto.Calls.Pair;
import io.dsfm.ratis.proto.Calls.Pairs;
import io.dsfm.ratis.proto.HistoryRequest;
import io.dsfm.ratis.proto.VersionHistory;
import io.dsfm.statemachine.TextFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * One group, with its pairs as they were when it was read. Each request has the whole deadline.
 *
 * <p>Threading: one thread at a time.
 */
final class Side implements AutoCloseable {

    private static final String OUTBOX = "$Outbox";
    private static final int PAGE_CALLS = 1_000;

    private final GroupOptions group;
    private String name;
    private Pairs pairs = Pairs.getDefaultInstance();
    private Found founding = Found.getDefaultInstance();
    private @Nullable GroupClient client;
    private @Nullable Formats formats;

    private Side(GroupOptions group, String name) {
        this.group = group;
        this.name = name;
    }

    /** {@code expected} is the name under which its peers know the group; empty to accept any. */
    static Side read(GroupOptions group, String expected) throws Exception {
        try (Side side = new Side(group, expected)) { // without a connection for each of hundreds of shards
            side.pairs = side.outbox(OutboxRequest.newBuilder().setAll(true));
            String founded = side.pairs.getName();
            if (!founded.isEmpty() && !expected.isEmpty() && !founded.equals(expected)) {
                throw CommandException.usage("these nodes serve another group: found '" + founded + "', nodes="
                        + group.addresses() + "; accepted: the nodes of " + expected);
            }
            side.name = founded.isEmpty() ? expected : founded;
            side.founding = side.readFounding();
            return side;
        }
    }

    private Found readFounding() throws Exception {
        byte[] answer =
                GroupAnswers.await(client().query(ShardDescriptions.query()), group, "the calls could not be read");
        return ShardDescriptions.decode(answer).getFounded();
    }

    /** Refuses two shards with the same map that were not opened together, because their counters are unrelated. */
    void requireSameDeployment(Side other) throws CommandException {
        boolean areComparable = founding.getGroupIdsCount() > 0
                && other.founding.getGroupIdsCount() > 0
                && founding.getShardsList().equals(other.founding.getShardsList());
        if (areComparable && !founding.getGroupIdsList().equals(other.founding.getGroupIdsList())) {
            throw CommandException.usage(ShardDescriptions.otherDeployment(name, other.name));
        }
    }

    GroupOptions group() {
        return group;
    }

    String name() {
        return name;
    }

    long history() {
        return pairs.getHistory();
    }

    List<Pair> pairs() {
        return pairs.getPairsList();
    }

    /** Returns the default instance if this group knows nothing of the peer. */
    Pair pair(String peer) {
        return find(pairs, peer);
    }

    private static Pair find(Pairs pairs, String peer) {
        return pairs.getPairsList().stream()
                .filter(pair -> pair.getPeer().equals(peer))
                .findFirst()
                .orElse(Pair.getDefaultInstance());
    }

    /** Returns the pending calls of a gap by number. Only those of the pair's oldest stream can be read. */
    NavigableMap<Long, Item> pending(String peer, Gap gap) throws Exception {
        NavigableMap<Long, Item> found = new TreeMap<>();
        long after = gap.first() - 1;
        while (after < gap.last()) {
            for (Item item : page(peer, gap.stream(), after, false).getItemsList()) {
                if (item.getStream() == gap.stream() && item.getNumber() <= gap.last()) {
                    found.put(item.getNumber(), item);
                }
            }
            if (found.higherKey(after) == null) {
                break;
            }
            after = found.lastKey();
        }
        return found;
    }

    List<Pair.Unresolved> unresolved(String peer) throws Exception {
        List<Pair.Unresolved> found = new ArrayList<>();
        Item last = Item.getDefaultInstance();
        while (found.addAll(page(peer, last.getStream(), last.getNumber(), true).getUnresolvedList())) {
            last = found.get(found.size() - 1).getItem();
        }
        return found;
    }

    private Pair page(String peer, long stream, long after, boolean isUnresolved) throws Exception {
        OutboxRequest.Read.Builder read = OutboxRequest.Read.newBuilder()
                .setPeer(peer)
                .setStream(stream)
                .setAfter(after)
                .setCallsMax(PAGE_CALLS)
                .setUnresolved(isUnresolved);
        return find(outbox(OutboxRequest.newBuilder().addReads(read)), peer);
    }

    private Pairs outbox(OutboxRequest.Builder request) throws Exception {
        byte[] query = ServiceBytes.envelope(OUTBOX, request.build().toByteString());
        byte[] answer = GroupAnswers.await(client().query(query), group, "the calls could not be read");
        try {
            ServiceBytes.Parsed reply = ServiceBytes.parse(answer);
            if (reply.outcome().getCode() == 0 && reply.name().equals(OUTBOX)) {
                return Pairs.parseFrom(reply.body());
            }
        } catch (IOException e) {
            // reported below
        }
        throw CommandException.failed("the group has no calls: it runs no service, or one that was built with an"
                + " older dsfm-service: nodes=" + group.addresses());
    }

    /** Submits a control input, and returns the pair once that is committed. */
    Pair submit(String input, Message body) throws Exception {
        SubmitOptions options = SubmitOptions.DEFAULT.withRelease(Release.COMMITTED);
        Result result = GroupAnswers.await(
                client().submit(ServiceBytes.envelope(input, body.toByteString()), options),
                group,
                name + " did not answer; it is safe to run this command again");
        Outcome outcome = ServiceBytes.parse(result.reply()).outcome();
        if (outcome.getCode() != 0) {
            throw CommandException.failed(name + " rejected it: " + outcome.getMessage());
        }
        return Pair.parseFrom(outcome.getResponse());
    }

    private GroupClient client() throws ConfigException {
        group.restartDeadline();
        if (client == null) {
            long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
            client = GroupClient.connect(group.clientOptions(id, 1, group.deadline()));
        }
        return client;
    }

    /** The formats of the methods that this group serves. */
    Formats formats() throws ConfigException, CommandException {
        if (formats == null) {
            GroupFormats versions = GroupFormats.of(group, application(), List::of);
            formats = new Formats(versions.active().orElse(TextFormat.HEXADECIMAL), versions);
        }
        return formats;
    }

    /** The active version's schema; empty if no node has it. */
    byte[] schema() throws ConfigException, CommandException {
        try (GroupHistory nodes = new GroupHistory(group, application())) {
            VersionHistory history = nodes.ask(
                            HistoryRequest.newBuilder().setSchemaOf(0).build(), GroupHistory.Answer::isFromLeader)
                    .get(0)
                    .history();
            return history.getSchemasCount() == 0
                    ? new byte[0]
                    : history.getSchemas(0).getSchema().toByteArray();
        }
    }

    private String application() throws ConfigException, CommandException {
        group.restartDeadline();
        return NodeRequests.application(group);
    }

    /** Closes the connections. The next request opens them again. */
    @Override
    public void close() {
        if (client != null) {
            client.close();
            client = null;
        }
        if (formats != null) {
            formats.close();
            formats = null;
        }
    }
}
