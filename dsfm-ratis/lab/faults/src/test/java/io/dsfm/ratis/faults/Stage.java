package io.dsfm.ratis.faults;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Release;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.peer.MemoryLinks.Cut;
import io.dsfm.ratis.peer.MemoryLinks.Message;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a protocol plays on: the nodes and their roles, the clients, and the operator.
 *
 * <p>Threading: any thread.
 */
final class Stage implements Scene, AutoCloseable {

    /** The id of the node that joins. */
    static final String NEW = "new";

    static final String WRITER = "writer";
    static final String PREDECESSOR = "predecessor";
    static final String SUCCESSOR = "successor";
    /** The bound on everything that must happen. It is generous, because many cases share the machine. */
    static final Duration BOUND = Duration.ofSeconds(Long.getLong("dsfm.faults.seconds", 40));

    final Cluster cluster;
    final Console console;
    final Operator operator;
    final History history = new History();
    final CallTraffic traffic = new CallTraffic();
    final SlowCommit slowCommit;
    /** The nodes that start the group. */
    final List<String> founders;
    /** Each set of voters that the group has during the protocol. The last is the final one. */
    final List<List<String>> configurations = new CopyOnWriteArrayList<>();
    /** The nodes on which no quorum can rely until everything is healed. */
    final Set<String> unavailable = ConcurrentHashMap.newKeySet();

    volatile String leader = "";
    volatile String subject = "";
    volatile @Nullable Disagreement disagreement;

    private final Queue<GroupClient> clients = new ConcurrentLinkedQueue<>();
    private final GroupClient writer;

    Stage(Cluster cluster, List<String> founders) {
        this.cluster = cluster;
        this.founders = founders;
        this.slowCommit = new SlowCommit(cluster.links());
        this.console = new Console(cluster.transport("console"));
        this.operator = new Operator(cluster, console);
        this.writer = client(WRITER, 1);
        configurations.add(founders);
    }

    static List<String> nodes(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(number -> "n" + number).toList();
    }

    @Override
    public Cluster cluster() {
        return cluster;
    }

    @Override
    public Kind kindOf(Protocol protocol, Message message) {
        Kind kind = Kind.of(message);
        return protocol.kinds.contains(kind) ? kind : Kind.OTHER;
    }

    @Override
    public String leader() {
        return leader;
    }

    @Override
    public String role(String endpoint) {
        if (endpoint.equals(subject)) {
            return Point.SUBJECT;
        }
        if (endpoint.equals(leader)) {
            return Point.LEADER;
        }
        return endpoint.startsWith("n") ? Point.FOLLOWER : endpoint;
    }

    List<String> voters() {
        return configurations.get(configurations.size() - 1);
    }

    List<String> followers() {
        return voters().stream()
                .filter(node -> role(node).equals(Point.FOLLOWER))
                .toList();
    }

    /** Notes that the voters are about to change. */
    void expectVoter(String node, boolean votes) {
        Stream<String> others = voters().stream().filter(voter -> !voter.equals(node));
        configurations.add(
                Stream.concat(others, votes ? Stream.of(node) : Stream.empty()).toList());
    }

    /** Starts a node that is not a member yet. */
    void startNew(String node) {
        cluster.start(node, Stream.concat(voters().stream(), Stream.of(node)).toList(), true);
    }

    @Override
    public void isolate(String node, Cut incoming) {
        unavailable.add(node);
        synchronized (cluster.links()) {
            endpoints().filter(other -> !other.equals(node)).forEach(other -> {
                cluster.links().cut(node, other, Cut.SILENT);
                // A client would wait out the silence for seconds, which tests nothing here.
                cluster.links().cut(other, node, other.startsWith("n") ? incoming : Cut.CLOSED);
            });
        }
    }

    void reconnect(String node) {
        synchronized (cluster.links()) {
            endpoints().forEach(other -> {
                cluster.links().heal(node, other);
                cluster.links().heal(other, node);
            });
        }
        unavailable.remove(node);
    }

    private static Stream<String> endpoints() {
        return Stream.concat(nodes(5).stream(), Stream.of(NEW, WRITER, PREDECESSOR, SUCCESSOR));
    }

    GroupClient client(String name, long id) {
        ClientOptions options = ClientOptions.builder(founders.stream()
                        .map(node -> Cluster.member(node).clientAddress())
                        .toList())
                .clientId(id)
                .deadline(BOUND.multipliedBy(3))
                .build();
        GroupClient client = GroupClient.connect(options, cluster.transport(name));
        clients.add(client);
        return client;
    }

    CompletableFuture<?> write() {
        return write(writer);
    }

    CompletableFuture<?> write(GroupClient client) {
        return history.write(input -> client.submit(input).thenApply(Result::reply));
    }

    /** Submits an input on which every node fails. The future fails unless the reply says so. */
    CompletableFuture<?> poison() {
        return writer.submit(Journal.input(-1)).thenAccept(result -> {
            Journal.Reply reply = Journal.Reply.of(result.reply());
            if (reply.number() != -1 || reply.place() != Journal.FAILED) {
                throw new AssertionError("a reply belongs to another request: " + reply);
            }
        });
    }

    CompletableFuture<?> submitSlowCall() {
        return cluster.slowCall.submit(writer);
    }

    CompletableFuture<Result> submitKeyed(long number) {
        return writer.submit(Journal.input(number), SubmitOptions.DEFAULT.withIdempotencyKey("key-" + number));
    }

    void onMessage(Message message) {
        traffic.onMessage(message);
        if (disagreement != null) {
            disagreement.onMessage(message);
        }
    }

    Disagreement disagree(boolean revokes) {
        disagreement = new Disagreement(this, cluster.variants, revokes);
        return disagreement;
    }

    /** Writes, and waits until the input is on a majority's disks. */
    void commit() {
        Operator.require(
                "a write",
                history.write(input ->
                        writer.submit(input, Release.COMMITTED).settled().thenApply(Result::reply)));
    }

    CompletableFuture<List<Long>> read() {
        return history.read(WRITER, () -> writer.query(new byte[0]));
    }

    /** Sends a query to every node. Only a leader answers. */
    void readEverywhere() {
        cluster.running().forEach(node -> history.read(node, () -> console.query(node)));
    }

    @Override
    public void close() {
        if (disagreement != null) {
            disagreement.stop();
        }
        operator.close();
        cluster.close();
        clients.forEach(GroupClient::close);
        console.close();
    }
}
