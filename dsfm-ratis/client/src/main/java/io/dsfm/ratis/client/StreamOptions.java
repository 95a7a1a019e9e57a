package io.dsfm.ratis.client;

import static java.util.Objects.requireNonNull;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.ratis.tls.ClientTls;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects the results that a {@link ResultStream} delivers and the node it reads them from. Create one with
 * {@link #builder(String...)}, for example
 * {@code StreamOptions.builder("10.0.0.1:8000").group("orders").from(1).build()}.
 *
 * @param addresses client addresses of some or all nodes; the other nodes are discovered from these
 * @param group the expected group name, which the nodes check; empty accepts any group
 * @param from the sequence of the first result, starting at 1; or {@link #NEXT} or {@link #OLDEST}
 * @param filter the results to deliver
 * @param source the kind of node to read from
 * @param windowBytes the flow-control window: the maximum bytes of results in flight or buffered, 1 KiB to 64 MiB; the
 *     node may grant less
 * @param tls the TLS settings; null for a group without TLS
 * @param groupId the expected group id, as {@code dsfm status} shows it; if empty, the stream keeps to the first group
 *     that serves it
 * @param token the bearer token; null for none
 */
public record StreamOptions(
        List<HostPort> addresses,
        String group,
        long from,
        ResultFilter filter,
        Source source,
        int windowBytes,
        @Nullable ClientTls tls,
        String groupId,
        @Nullable ClientToken token) {

    /** Start with the results that follow {@link ResultStream#open(StreamOptions)}. A node that lags may send earlier ones. */
    public static final long NEXT = 0;
    /** Start with the oldest result retained by the first node that answers. */
    public static final long OLDEST = -1;

    private static final int DEFAULT_WINDOW_BYTES = 256 << 10;

    /**
     * The preferred kind of node. If none is found within two seconds, the stream uses any node.
     *
     * <p>{@link #LEADER} and {@link #FOLLOWER} are aliases of the deprecated constants, so that programs compiled
     * against those keep working. Compare them with {@code ==}; they cannot be {@code case} labels or be passed to
     * {@link #valueOf}.
     */
    public enum Source {
        /** The first node that answers. */
        ANY,
        /**
         * The same as {@link #LEADER}.
         *
         * @deprecated use {@link #LEADER}
         */
        @Deprecated
        PRIMARY,
        /**
         * The same as {@link #FOLLOWER}.
         *
         * @deprecated use {@link #FOLLOWER}
         */
        @Deprecated
        SECONDARY;

        /** The node that is the leader at connection time. The stream stays on that node after a leader change. */
        public static final Source LEADER = PRIMARY;
        /** A node that is not the leader at connection time. */
        public static final Source FOLLOWER = SECONDARY;
    }

    /** Creates options without a token. */
    public StreamOptions(
            List<HostPort> addresses,
            String group,
            long from,
            ResultFilter filter,
            Source source,
            int windowBytes,
            @Nullable ClientTls tls,
            String groupId) {
        this(addresses, group, from, filter, source, windowBytes, tls, groupId, null);
    }

    /** Creates options without a group id. */
    public StreamOptions(
            List<HostPort> addresses,
            String group,
            long from,
            ResultFilter filter,
            Source source,
            int windowBytes,
            @Nullable ClientTls tls) {
        this(addresses, group, from, filter, source, windowBytes, tls, "");
    }

    /** Validates the options. */
    public StreamOptions {
        addresses = List.copyOf(addresses);
        groupId = GroupPin.parse(groupId);
        require(!addresses.isEmpty(), "addresses", addresses, "at least one address");
        require(from >= OLDEST, "from", from, "a sequence from 1, NEXT or OLDEST");
        require(
                windowBytes >= 1 << 10 && windowBytes <= 64 << 20,
                "windowBytes",
                windowBytes,
                (1 << 10) + " to " + (64 << 20));
        requireNonNull(group, "group must not be null");
        requireNonNull(filter, "filter must not be null");
        requireNonNull(source, "source must not be null");
    }

    /**
     * Returns a builder for the given client addresses of some or all nodes.
     *
     * @param addresses each {@code host:port} or {@code [ipv6]:port}
     * @throws IllegalArgumentException if an address is malformed
     */
    public static Builder builder(String... addresses) {
        return builder(Arrays.stream(addresses).map(HostPort::parse).toList());
    }

    /** Returns a builder for the given client addresses of some or all nodes. */
    public static Builder builder(List<HostPort> addresses) {
        return new Builder(addresses);
    }

    /**
     * Returns options for all results from the given sequence, read from any node.
     *
     * @deprecated use {@link #builder(List)}: {@code builder(addresses).group(group).from(from).build()}
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // the annotation would add a dependency
    public static StreamOptions from(List<HostPort> addresses, String group, long from) {
        return builder(addresses).group(group).from(from).build();
    }

    /** Returns a copy with the given filter. */
    public StreamOptions with(ResultFilter wanted) {
        return new StreamOptions(addresses, group, from, wanted, source, windowBytes, tls, groupId, token);
    }

    /** Returns a copy with the given source. */
    public StreamOptions with(Source wanted) {
        return new StreamOptions(addresses, group, from, filter, wanted, windowBytes, tls, groupId, token);
    }

    /** Returns a copy with the given window. */
    public StreamOptions withWindowBytes(int bytes) {
        return new StreamOptions(addresses, group, from, filter, source, bytes, tls, groupId, token);
    }

    /** Returns a copy with the given TLS settings; null disables TLS. */
    public StreamOptions with(@Nullable ClientTls other) {
        return new StreamOptions(addresses, group, from, filter, source, windowBytes, other, groupId, token);
    }

    private static void require(boolean holds, String name, Object value, String accepted) {
        if (!holds) {
            throw new IllegalArgumentException(
                    "invalid stream option: " + name + "=" + value + ", accepted: " + accepted);
        }
    }

    /**
     * Builds {@link StreamOptions}.
     *
     * <p>Threading: not thread-safe.
     */
    public static final class Builder {

        private final List<HostPort> addresses;
        private String group = "";
        private String groupId = "";
        private long from = NEXT;
        private ResultFilter filter = ResultFilter.ALL;
        private Source source = Source.ANY;
        private int windowBytes = DEFAULT_WINDOW_BYTES;
        private @Nullable ClientTls tls;
        private @Nullable ClientToken token;

        private Builder(List<HostPort> addresses) {
            this.addresses = addresses;
        }

        /** Sets the expected group name, which the nodes check. By default any group is accepted. */
        public Builder group(String name) {
            group = name;
            return this;
        }

        /**
         * Sets the expected group id, as {@code dsfm status} shows it. Nodes with another id are refused. By default the
         * stream keeps to the first group that serves it.
         */
        public Builder groupId(String id) {
            groupId = id;
            return this;
        }

        /** Sets the first sequence: 1 or higher, {@link StreamOptions#OLDEST}, or {@link StreamOptions#NEXT} (default). */
        public Builder from(long sequence) {
            from = sequence;
            return this;
        }

        /** Sets the filter. By default all results are delivered. */
        public Builder filter(ResultFilter wanted) {
            filter = wanted;
            return this;
        }

        /** Sets the preferred kind of node. The default is {@link Source#ANY}. */
        public Builder source(Source preferred) {
            source = preferred;
            return this;
        }

        /** Sets the flow-control window, 1 KiB to 64 MiB. The default is 256 KiB. */
        public Builder windowBytes(int bytes) {
            windowBytes = bytes;
            return this;
        }

        /** Sets the TLS settings. By default TLS is off. */
        public Builder tls(@Nullable ClientTls settings) {
            tls = settings;
            return this;
        }

        /** Sets the bearer token. By default there is none. */
        public Builder token(@Nullable ClientToken source) {
            token = source;
            return this;
        }

        /**
         * Builds the options.
         *
         * @throws IllegalArgumentException if a value is out of range; the message names it and the accepted range
         */
        public StreamOptions build() {
            return new StreamOptions(addresses, group, from, filter, source, windowBytes, tls, groupId, token);
        }
    }
}
