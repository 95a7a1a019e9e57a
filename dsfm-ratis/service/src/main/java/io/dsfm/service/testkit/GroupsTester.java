package io.dsfm.service.testkit;

import com.google.protobuf.Message;
import io.dsfm.service.ShardKey;
import io.dsfm.service.testkit.Network.Direction;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Fields;
import io.dsfm.statemachine.internal.ShardHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Runs the shards of a service, and other groups, in one test without nodes. Each is a {@link ServiceTester}.
 *
 * <pre>{@code
 * try (GroupsTester bank = GroupsTester.ofShards("bank", Bank.class, 3)) {
 *     bank.call("Open", "{\"id\": 1, \"cents\": 500}");
 *     bank.hold(bank.shardOf(1), bank.shardOf(42));
 *     bank.call("Transfer", "{\"from\": 1, \"to\": 42, \"cents\": 100}");
 *     assertEquals(1, bank.pendingCalls().size());
 *     bank.releaseAll();
 * }
 * }</pre>
 *
 * <p>After every command and timer, calls and replies are delivered until none can move. The groups share one clock.
 *
 * <p>Threading: one thread.
 *
 * <p>Failure: as {@link ServiceTester}. The name of a group that is not in the test causes an {@link IllegalArgumentException}.
 */
public final class GroupsTester implements AutoCloseable {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,128}");
    private static final int SHARDS_MAX = 512;

    private final Network network = new Network();
    private final Map<String, ServiceTester> groups = new LinkedHashMap<>();
    private final List<String> shards = new ArrayList<>();

    private GroupsTester() {}

    /** Starts a test with one group that is no shard. */
    public static GroupsTester of(String name, Class<?> service) {
        return new GroupsTester().add(name, service);
    }

    /**
     * Starts the shards of a service, named {@code prefix-0}, {@code prefix-1} and so on.
     *
     * @throws IllegalArgumentException if the class is not a valid service, or has no {@link ShardKey}
     */
    public static GroupsTester ofShards(String prefix, Class<?> service, int count) {
        if (count < 1 || count > SHARDS_MAX) {
            throw new IllegalArgumentException(
                    "number of shards out of range: count=" + count + ", accepted: 1 to " + SHARDS_MAX);
        }
        GroupsTester tester = new GroupsTester();
        IntStream.range(0, count).forEach(place -> tester.shards.add(prefix + "-" + place));
        for (String name : tester.shards) {
            CallPort port = tester.add(name, service).group(name).port();
            if (port.routes().isEmpty()) {
                throw new IllegalArgumentException("the service cannot be sharded: class=" + service.getName()
                        + "; give each handler a @ShardKey");
            }
            port.foundAsShard(tester.shards);
        }
        return tester;
    }

    /** Adds a group that is no shard, under the name that handlers pass to {@code send}. */
    public GroupsTester add(String name, Class<?> service) {
        if (!NAME.matcher(name).matches() || groups.containsKey(name)) {
            throw new IllegalArgumentException("invalid name of a group: name='" + name
                    + "', accepted: 1 to 128 letters, digits, '.', '_' and '-', other than " + groups.keySet());
        }
        groups.put(name, new ServiceTester(service, "heap", name, network));
        network.deliver();
        return this;
    }

    /** Returns a shard or another group, to call it, read its tables, restart it or upgrade it. */
    public ServiceTester group(String name) {
        ServiceTester group = groups.get(name);
        if (group == null) {
            throw new IllegalArgumentException("unknown group: name='" + name + "', accepted: " + groups.keySet());
        }
        return group;
    }

    /** The names of the shards, in order. */
    public List<String> shards() {
        return List.copyOf(shards);
    }

    /** Returns the name of the shard that owns an integer key. */
    public String shardOf(long key) {
        return shards.get(ShardHash.ofInteger(key, shardCount()));
    }

    /** Returns the name of the shard that owns a string key. */
    public String shardOf(String key) {
        return shards.get(ShardHash.ofBytes(key.getBytes(StandardCharsets.UTF_8), shardCount()));
    }

    /**
     * Calls a command or a query on the shard that owns its key, and returns the response.
     *
     * @throws IllegalArgumentException if the method has no key; call it through {@link #group} then
     * @throws IllegalStateException if that shard is stopped
     */
    @SuppressWarnings("TypeParameterUnusedInFormals")
    public <R extends Message> R call(String method, Message request) {
        ServiceTester knowing = anyShardWith(method);
        return ownerOf(knowing, knowing.encode(method, request)).call(method, request);
    }

    /** Like {@link #call(String, Message)}, with the request in JSON. */
    @SuppressWarnings("TypeParameterUnusedInFormals")
    public <R extends Message> R call(String method, String json) {
        ServiceTester knowing = anyShardWith(method);
        return ownerOf(knowing, knowing.encode(method, json)).call(method, json);
    }

    /** Like {@link #call(String, Message)}, for use inside an expression. */
    public <R extends Message> R call(String method, Message request, Class<R> response) {
        return response.cast(this.<Message>call(method, request));
    }

    /** Like {@link #call(String, String)}, for use inside an expression. */
    public <R extends Message> R call(String method, String json, Class<R> response) {
        return response.cast(this.<Message>call(method, json));
    }

    /** Sets the {@linkplain ServiceTester#caller caller} in every group. */
    public GroupsTester caller(String name) {
        groups.values().forEach(group -> group.caller(name));
        return this;
    }

    /** Lets time pass in every group. A stopped group fires its timers in the first {@code advance} after its start. */
    public GroupsTester advance(Duration duration) {
        network.advance(duration);
        return this;
    }

    /** The events of one type that the last command, {@code advance}, release or start has caused, group by group. */
    public <E extends Message> List<E> events(Class<E> type) {
        return groups.values().stream()
                .flatMap(group -> group.events(type).stream())
                .toList();
    }

    /** The calls whose replies have not been handled, by sender and receiver, and oldest first. */
    public List<PendingCall> pendingCalls() {
        return network.pendingCalls();
    }

    /** Holds the calls of one group to another, before they are executed. The opposite direction is not affected. */
    public GroupsTester hold(String from, String to) {
        network.heldCalls.add(direction(from, to));
        return this;
    }

    /** Lets the calls of one group to another be executed, but holds their replies. */
    public GroupsTester holdReplies(String from, String to) {
        network.heldReplies.add(direction(from, to));
        network.heldCalls.remove(direction(from, to));
        return deliver();
    }

    /** Holds the calls between all groups that the test has now. */
    public GroupsTester holdAll() {
        groups.keySet().forEach(from -> groups.keySet().forEach(to -> hold(from, to)));
        return this;
    }

    /** Delivers the calls of one group to another and their replies, now and from now on. */
    public GroupsTester release(String from, String to) {
        network.heldCalls.remove(direction(from, to));
        network.heldReplies.remove(direction(from, to));
        return deliver();
    }

    /** Releases the calls between all groups. Stopped groups stay stopped. */
    public GroupsTester releaseAll() {
        network.heldCalls.clear();
        network.heldReplies.clear();
        return deliver();
    }

    /** Takes a group down. Its timers and the calls from and to it wait, and the test cannot call it. */
    public GroupsTester stop(String name) {
        var unused = group(name);
        network.stopped.add(name);
        return this;
    }

    /** {@linkplain ServiceTester#restart Restarts} a group from its snapshot, and delivers the calls that have waited. */
    public GroupsTester start(String name) {
        group(name).restart();
        network.stopped.remove(name);
        return deliver();
    }

    @Override
    public void close() {
        groups.values().forEach(ServiceTester::close);
    }

    private GroupsTester deliver() {
        network.clearEvents();
        network.deliver();
        return this;
    }

    private Direction direction(String from, String to) {
        List.of(from, to).forEach(this::group);
        return new Direction(from, to);
    }

    private int shardCount() {
        if (shards.isEmpty()) {
            throw new IllegalStateException("the test has no shards; use group(name), or start it with ofShards");
        }
        return shards.size();
    }

    /** During an upgrade, only some shards have a new method. If none has it, the first one says so. */
    private ServiceTester anyShardWith(String method) {
        List<ServiceTester> all =
                shards.subList(0, shardCount()).stream().map(this::group).toList();
        return all.stream().filter(shard -> shard.hasMethod(method)).findFirst().orElse(all.get(0));
    }

    private ServiceTester ownerOf(ServiceTester knowing, byte[] input) {
        Envelope call = Envelope.decode(ByteBuffer.wrap(input));
        Fields route = knowing.port().routes().stream()
                .filter(each -> each.string(1).equals(call.name()) && each.number(2) != 0)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "the method has no shard key: method=" + call.name() + "; call it through group(name)"));
        return group(shards.get(
                ShardHash.ofRequest(call.body(), (int) route.number(2), (int) route.number(3), shards.size())));
    }
}
