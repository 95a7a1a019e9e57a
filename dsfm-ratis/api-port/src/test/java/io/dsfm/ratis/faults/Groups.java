package io.dsfm.ratis.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.StringValue;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Release;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.Network;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.peer.MemoryLinks;
import io.dsfm.ratis.peer.MemoryLinks.Cut;
import io.dsfm.ratis.peer.MemoryLinks.Message;
import io.dsfm.ratis.proto.Calls;
import io.dsfm.service.Services;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Several groups that run {@link Journals} in one {@link Cluster}. A group's name is a letter, and its nodes are {@code a1},
 * {@code a2} and so on.
 *
 * <p>Threading: any thread.
 */
final class Groups implements Scene, AutoCloseable {

    private static final StateMachineProvider PROVIDER = Services.variant(Journals.class, "heap");

    /** A group's nodes, and its client and operator. */
    final class Group {
        final String name;
        final List<String> nodes;
        final Operator operator;
        final GroupClient client;
        /** The node that led when {@link #awaitSettled} returned. */
        volatile String leader = "";

        // Set these before the start.
        NodeConfig.SessionLimits sessions = NodeConfig.SessionLimits.DEFAULT;

        @Nullable
        ProcessOptions process;

        private Group(String name, int voters) {
            this.name = name;
            nodes = IntStream.rangeClosed(1, voters)
                    .mapToObj(number -> name + number)
                    .toList();
            operator = new Operator(cluster, console, nodes::contains);
            client = connect();
        }

        private GroupClient connect() {
            ClientOptions options = ClientOptions.builder(addresses())
                    .deadline(Stage.BOUND.multipliedBy(3))
                    .build();
            return GroupClient.connect(options, cluster.transport(Stage.WRITER));
        }

        private List<HostPort> addresses() {
            return nodes.stream()
                    .map(node -> Cluster.member(node).clientAddress())
                    .toList();
        }

        /** Starts the nodes, whose configuration has the addresses of {@code peers}. */
        void start(Group... peers) {
            List<NamedGroup> calls = new ArrayList<>();
            for (Group peer : peers) {
                calls.add(new NamedGroup(peer.name, peer.addresses()));
            }
            Cluster.Service service = new Cluster.Service(
                    name,
                    PROVIDER,
                    InstanceProfile.of(PROVIDER.variant()).in(process),
                    Network.DEFAULT.withCalls(calls),
                    sessions);
            nodes.forEach(node -> cluster.start(node, nodes, service));
            assertThat(cluster.failures()).isEmpty();
        }

        void awaitSettled() {
            Operator.require("the session with " + name, client.ready());
            Operator.require("all nodes of " + name + " catch up", operator::isSettled);
            leader = operator.awaitLeader().getNode();
        }

        /** Makes the calls, which are separated by spaces. Completes with the first result, even if it is provisional. */
        CompletableFuture<Result> send(String calls, Release release) {
            return client.submit(request("Send", StringValue.of(calls)), release)
                    .released()
                    .thenApply(result -> {
                        var unused = response(result.reply(), StringValue.parser());
                        return result;
                    });
        }

        void send(String calls) {
            Operator.require("sending " + calls, send(calls, Release.GROUP));
        }

        /** Executes an input without effect, and returns its timestamp. Its session is new, since an earlier one may have expired. */
        long advanceLogTime() {
            AtomicReference<@Nullable Result> result = new AtomicReference<>();
            Operator.require("an input of " + name, () -> {
                try (GroupClient fresh = connect()) {
                    result.set(fresh.submit(request("Send", StringValue.of("")))
                            .exceptionally(failure -> null)
                            .join());
                }
                return result.get() != null;
            });
            return result.get().timestampNanos();
        }

        List<String> journal(String journal) {
            CompletableFuture<StringValue> text = query("Read", StringValue.of(journal), StringValue.parser());
            return Journals.words(Operator.require("reading " + journal, text).getValue());
        }

        void awaitReplies(int count) {
            Operator.require(
                    count + " replies in " + name,
                    () -> journal(Journals.REPLIES).size() >= count);
        }

        CompletableFuture<Calls.Pairs> outbox() {
            return query(
                    "$Outbox", Calls.OutboxRequest.newBuilder().setAll(true).build(), Calls.Pairs.parser());
        }

        <T> CompletableFuture<T> query(String method, MessageLite request, Parser<T> parser) {
            return client.query(request(method, request)).thenApply(reply -> response(reply, parser));
        }
    }

    private final Cluster cluster;
    private final Console console;
    private final Map<String, Group> groups = new ConcurrentSkipListMap<>();

    Groups(Path directory, NodeConfig.Release release, Duration flushPause) {
        cluster = new Cluster(directory, release, flushPause, Protocol.CALL);
        console = new Console(cluster.transport("console"));
    }

    /** Adds a group without starting it. */
    Group add(String name, int voters) {
        Group group = new Group(name, voters);
        groups.put(name, group);
        return group;
    }

    private static byte[] request(String method, MessageLite request) {
        return new Envelope(method, request.toByteArray()).encode();
    }

    private static <T> T response(byte[] bytes, Parser<T> parser) {
        Reply reply = Reply.decode(ByteBuffer.wrap(bytes));
        if (reply.code() != null) {
            throw new AssertionError("rejected: " + reply);
        }
        try {
            return parser.parseFrom(reply.response());
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the name of a node's group; empty for a client. */
    String groupOf(String endpoint) {
        return endpoint.length() == 2 ? endpoint.substring(0, 1) : "";
    }

    @Override
    public Cluster cluster() {
        return cluster;
    }

    @Override
    public Kind kindOf(Protocol protocol, Message message) {
        String from = groupOf(message.from());
        String to = groupOf(message.to());
        if (from.isEmpty() || to.isEmpty()) {
            return Kind.OTHER;
        }
        return from.equals(to) ? CallKinds.withinGroup(message) : CallKinds.betweenGroups(message);
    }

    @Override
    public String role(String endpoint) {
        Group group = groups.get(groupOf(endpoint));
        return group.name + "-" + (endpoint.equals(group.leader) ? Point.LEADER : Point.FOLLOWER);
    }

    @Override
    public String leader() {
        throw new UnsupportedOperationException("each group has a leader");
    }

    @Override
    public void isolate(String node, Cut incoming) {
        MemoryLinks links = cluster.links();
        synchronized (links) {
            groups.values().stream()
                    .flatMap(group -> group.nodes.stream())
                    .filter(other -> !other.equals(node))
                    .forEach(other -> {
                        links.cut(node, other, Cut.SILENT);
                        links.cut(other, node, incoming);
                    });
            links.cut(Stage.WRITER, node, Cut.CLOSED);
        }
    }

    /** The state of all groups, for a failure's message. */
    String describe() {
        return groups.values().stream()
                .map(group -> group.operator.describe() + "; warnings: "
                        + group.operator
                                .leader()
                                .map(leader -> "" + leader.getWarningsList())
                                .orElse("no leader"))
                .collect(Collectors.joining(" | "));
    }

    @Override
    public void close() {
        cluster.close();
        groups.values().forEach(group -> group.client.close());
        console.close();
    }
}
