package io.dsfm.ratis.config;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The network settings that are not part of the group's membership, and so can change with a restart.
 *
 * <p>Threading: immutable.
 *
 * @param raft the listen address of the Raft port; null for the node's {@code raft-address}
 * @param client the listen address of the client port; null for the node's {@code client-address}
 * @param http the listen address of the HTTP port; null for the node's {@code http-address}
 * @param tunnels whether clients may reach other members through this node's client port
 * @param external the members' addresses for clients outside the group's network, by node id
 * @param api the API port; null (default) for none
 * @param deploy whether the node accepts and runs jars from {@code dsfm deploy}
 * @param callers whether state machines learn their callers, even in a group whose clients have been anonymous so far
 * @param tokens the bearer tokens that the API port requires; null (default) for none
 * @param priorities which members should lead. They are not part of a member, since the log does not record them
 * @param shards the shards of the service, which include this group; null (default) if it is not sharded
 * @param calls the groups, other than shards, that the service calls or is called by
 */
public record Network(
        @Nullable HostPort raft,
        @Nullable HostPort client,
        @Nullable HostPort http,
        boolean tunnels,
        Map<String, HostPort> external,
        @Nullable Api api,
        boolean deploy,
        boolean callers,
        @Nullable Tokens tokens,
        LeaderPriorities priorities,
        @Nullable ShardMap shards,
        List<NamedGroup> calls) {

    /** Listens at the advertised addresses. */
    public static final Network DEFAULT = new Network(null, null, null, true, Map.of());

    /** Stored as the tokens to stand for {@link #areCallersOff}, because a public record never gains a component. */
    private static final Tokens CALLERS_OFF = new Tokens("", "", "callers are off", Duration.ZERO, false, List.of());

    /** Copies the collections. */
    public Network {
        external = Map.copyOf(external);
        calls = List.copyOf(calls);
    }

    /** Creates settings without other groups. */
    public Network(
            @Nullable HostPort raft,
            @Nullable HostPort client,
            @Nullable HostPort http,
            boolean tunnels,
            Map<String, HostPort> external,
            @Nullable Api api,
            boolean deploy,
            boolean callers,
            @Nullable Tokens tokens,
            LeaderPriorities priorities) {
        this(raft, client, http, tunnels, external, api, deploy, callers, tokens, priorities, null, List.of());
    }

    /** Creates settings without leader priorities. */
    public Network(
            @Nullable HostPort raft,
            @Nullable HostPort client,
            @Nullable HostPort http,
            boolean tunnels,
            Map<String, HostPort> external,
            @Nullable Api api,
            boolean deploy,
            boolean callers,
            @Nullable Tokens tokens) {
        this(raft, client, http, tunnels, external, api, deploy, callers, tokens, LeaderPriorities.NONE);
    }

    /** Creates settings without deploys, callers or tokens. */
    public Network(
            @Nullable HostPort raft,
            @Nullable HostPort client,
            @Nullable HostPort http,
            boolean tunnels,
            Map<String, HostPort> external,
            @Nullable Api api) {
        this(raft, client, http, tunnels, external, api, false, false, null);
    }

    /** Creates settings without an API port. */
    public Network(
            @Nullable HostPort raft,
            @Nullable HostPort client,
            @Nullable HostPort http,
            boolean tunnels,
            Map<String, HostPort> external) {
        this(raft, client, http, tunnels, external, null);
    }

    /** Returns the bearer tokens that the API port requires; null for none. */
    @Override
    public @Nullable Tokens tokens() {
        return areCallersOff() ? null : tokens;
    }

    /** Whether a certificate does not name its client to the state machine, on any port. Default false. */
    public boolean areCallersOff() {
        return CALLERS_OFF.equals(tokens);
    }

    /**
     * Returns a copy without tokens whose {@linkplain #areCallersOff callers are off}, unless a permission needs them. No
     * constructor takes this setting, so call this again on settings that you have built from another's accessors.
     */
    public Network withCallersOff() {
        return withCallers(false, CALLERS_OFF);
    }

    /** Returns a copy with the given API port; null for none. */
    public Network withApi(@Nullable Api port) {
        return new Network(
                raft, client, http, tunnels, external, port, deploy, callers, tokens, priorities, shards, calls);
    }

    /** Returns a copy that accepts or refuses deploys. */
    public Network withDeploy(boolean isEnabled) {
        return new Network(
                raft, client, http, tunnels, external, api, isEnabled, callers, tokens, priorities, shards, calls);
    }

    /** Returns a copy with the given {@link #callers} and {@link #tokens}. */
    public Network withCallers(boolean isOn, @Nullable Tokens accepted) {
        return new Network(
                raft, client, http, tunnels, external, api, deploy, isOn, accepted, priorities, shards, calls);
    }

    /** Returns a copy with the given leader priorities. */
    public Network withPriorities(LeaderPriorities others) {
        return new Network(raft, client, http, tunnels, external, api, deploy, callers, tokens, others, shards, calls);
    }

    /** Returns a copy with the given shard map; null for none. */
    public Network withShards(@Nullable ShardMap map) {
        return new Network(raft, client, http, tunnels, external, api, deploy, callers, tokens, priorities, map, calls);
    }

    /** Returns a copy with the given {@link #calls}. */
    public Network withCalls(List<NamedGroup> groups) {
        return new Network(
                raft, client, http, tunnels, external, api, deploy, callers, tokens, priorities, shards, groups);
    }

    /** Returns the shard, or the entry of {@link #calls}, with this name. */
    public Optional<NamedGroup> group(String name) {
        return Stream.concat(shards == null ? Stream.empty() : shards.shards().stream(), calls.stream())
                .filter(group -> group.name().equals(name))
                .findFirst();
    }

    /** Returns the node's entry with its listen addresses in place of the advertised ones. */
    public NodeConfig.Member listening(NodeConfig.Member self) {
        return new NodeConfig.Member(
                self.node(),
                raft == null ? self.raftAddress() : raft,
                client == null ? self.clientAddress() : client,
                http == null ? self.httpAddress() : http,
                self.role());
    }
}
