package io.dsfm.ratis.client;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.tls.ClientTls;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of a {@link GroupClient}. Create them with {@link #builder(String...)}, for example
 * {@code ClientOptions.builder("10.0.0.1:8000", "10.0.0.2:8000").group("orders").build()}.
 *
 * @param addresses client addresses of some or all nodes; the other nodes are discovered from these
 * @param group the expected group name, which the nodes check; empty accepts any group
 * @param clientId a positive client id; a process that restarts with the same id takes over the session. If the
 *     builder chose it, only the first client gets it, and each later one has its own: see {@link GroupClient#clientId}
 * @param window the maximum requests in flight, 1 to 65,536; the group may grant fewer
 * @param deadline the default timeout of a request; positive
 * @param tls the TLS settings; null for a group without TLS
 * @param groupId the expected group id, as {@code dsfm status} shows it; if empty, the client keeps to the first group
 *     that serves it
 * @param token the bearer token; null for none
 */
public record ClientOptions(
        List<HostPort> addresses,
        String group,
        long clientId,
        int window,
        Duration deadline,
        @Nullable ClientTls tls,
        String groupId,
        @Nullable ClientToken token) {

    /** Creates options without a token. */
    public ClientOptions(
            List<HostPort> addresses,
            String group,
            long clientId,
            int window,
            Duration deadline,
            @Nullable ClientTls tls,
            String groupId) {
        this(addresses, group, clientId, window, deadline, tls, groupId, null);
    }

    /** Creates options without a group id. */
    public ClientOptions(
            List<HostPort> addresses,
            String group,
            long clientId,
            int window,
            Duration deadline,
            @Nullable ClientTls tls) {
        this(addresses, group, clientId, window, deadline, tls, "");
    }

    /** Creates options without TLS. */
    public ClientOptions(List<HostPort> addresses, String group, long clientId, int window, Duration deadline) {
        this(addresses, group, clientId, window, deadline, null);
    }

    /** Validates the options. */
    public ClientOptions {
        addresses = List.copyOf(addresses);
        groupId = GroupPin.parse(groupId);
        require(!addresses.isEmpty(), "addresses", addresses, "at least one address");
        require(clientId > 0, "clientId", clientId, "a number above 0");
        require(window >= 1 && window <= 65_536, "window", window, "1 to 65536");
        require(!deadline.isNegative() && !deadline.isZero(), "deadline", deadline, "a duration above 0");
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

    /** Returns a copy with the given TLS settings; null disables TLS. */
    public ClientOptions with(@Nullable ClientTls other) {
        return RandomId.link(
                new ClientOptions(addresses, group, clientId, window, deadline, other, groupId, token),
                RandomId.of(this));
    }

    /** Returns the options of a new client. Two clients with one id would take over each other's session. */
    ClientOptions forNewClient() {
        RandomId random = RandomId.of(this);
        if (random == null || random.tryTake()) {
            return this;
        }
        RandomId another = new RandomId();
        return RandomId.link(
                new ClientOptions(addresses, group, another.value, window, deadline, tls, groupId, token), another);
    }

    private static void require(boolean holds, String name, Object value, String accepted) {
        if (!holds) {
            throw new IllegalArgumentException(
                    "invalid client option: " + name + "=" + value + ", accepted: " + accepted);
        }
    }

    /**
     * Builds {@link ClientOptions}.
     *
     * <p>Threading: not thread-safe.
     */
    public static final class Builder {

        private static final int DEFAULT_WINDOW = 256;
        private static final Duration DEFAULT_DEADLINE = Duration.ofSeconds(10);

        private final List<HostPort> addresses;
        private String group = "";
        private String groupId = "";
        /** Null once the id is fixed. */
        private @Nullable RandomId randomId;

        private long clientId;
        private int window = DEFAULT_WINDOW;
        private Duration deadline = DEFAULT_DEADLINE;
        private @Nullable ClientTls tls;
        private @Nullable ClientToken token;

        private Builder(List<HostPort> addresses) {
            this.addresses = addresses;
            this.randomId = new RandomId();
            this.clientId = randomId.value;
        }

        /** Sets the expected group name, which the nodes check. By default any group is accepted. */
        public Builder group(String name) {
            group = name;
            return this;
        }

        /**
         * Sets the expected group id, as {@code dsfm status} shows it. Nodes with another id are refused. By default the
         * client keeps to the first group that serves it.
         */
        public Builder groupId(String id) {
            groupId = id;
            return this;
        }

        /**
         * Sets the client id, which must be positive. By default each client gets its own random id. Use a small fixed
         * id if the client must find out after a restart which of its requests were executed.
         */
        public Builder clientId(long id) {
            clientId = id;
            randomId = null;
            return this;
        }

        /** Sets the maximum requests in flight, 1 to 65,536; the group may grant fewer. The default is 256. */
        public Builder window(int requests) {
            window = requests;
            return this;
        }

        /** Sets the default timeout of a request. The default is 10 seconds. */
        public Builder deadline(Duration time) {
            deadline = time;
            return this;
        }

        /** Sets the TLS settings. By default TLS is off. */
        public Builder tls(@Nullable ClientTls credentials) {
            tls = credentials;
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
        public ClientOptions build() {
            return RandomId.link(
                    new ClientOptions(addresses, group, clientId, window, deadline, tls, groupId, token), randomId);
        }
    }
}
