package io.dsfm.ratis.config;

import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one node: its identity and group, its data directory, the variants it runs, and its limits.
 * {@link NodeConfigReader} reads and validates it. Only {@link SessionLimits} can affect the replicated state.
 *
 * <p>Threading: immutable.
 *
 * @param group the group name, 1 to 64 characters of a-z, A-Z, 0-9, '.', '_' and '-'
 * @param node the id of this node, which must be in {@code members}
 * @param dataDirectory the directory for the log and snapshots; created if missing
 * @param members all nodes of the group including this one, in file order; 1 to 9
 * @param application the application name
 * @param variants the variant of each instance on this node, in order; a variant may be repeated; 1 to 8
 * @param release the release level, unless a client requests a stricter one; must be the same on all nodes
 * @param arbiter how the instances' outputs are chosen and checked
 * @param timeouts election, connection and shutdown timeouts
 * @param limits size and capacity limits
 * @param snapshots snapshot frequency and retention
 * @param sessions limits on client sessions
 * @param stream retention of the result stream
 * @param tls the TLS settings; null disables TLS
 * @param instances how each of the {@code variants} runs, in the same order
 * @param threads the idle strategy
 * @param network the listen addresses, external addresses, API port and leader priorities
 * @param bootstrap whether the node may start a new group automatically
 */
public record NodeConfig(
        String group,
        String node,
        Path dataDirectory,
        List<Member> members,
        String application,
        List<String> variants,
        Release release,
        Arbitration arbiter,
        Timeouts timeouts,
        Limits limits,
        Snapshots snapshots,
        SessionLimits sessions,
        Stream stream,
        @Nullable Tls tls,
        List<InstanceProfile> instances,
        Threads threads,
        Network network,
        Bootstrap bootstrap) {

    /** Copies the lists and checks that {@code instances} matches {@code variants}. */
    public NodeConfig {
        members = List.copyOf(members);
        variants = List.copyOf(variants);
        instances = Erasure.apply(snapshots.erasure(), instances);
        if (!variants.equals(NodeConfigCopy.variantsOf(instances))) {
            throw new IllegalArgumentException("the instances do not match the variants: variants=" + variants
                    + ", instances=" + NodeConfigCopy.variantsOf(instances));
        }
    }

    /** Creates a configuration that listens at its advertised addresses. */
    public NodeConfig(
            String group,
            String node,
            Path dataDirectory,
            List<Member> members,
            String application,
            List<String> variants,
            Release release,
            Arbitration arbiter,
            Timeouts timeouts,
            Limits limits,
            Snapshots snapshots,
            SessionLimits sessions,
            Stream stream,
            @Nullable Tls tls,
            List<InstanceProfile> instances,
            Threads threads) {
        this(
                group,
                node,
                dataDirectory,
                members,
                application,
                variants,
                release,
                arbiter,
                timeouts,
                limits,
                snapshots,
                sessions,
                stream,
                tls,
                instances,
                threads,
                Network.DEFAULT,
                Bootstrap.AUTO);
    }

    /** Creates a configuration with the default idle strategy. */
    public NodeConfig(
            String group,
            String node,
            Path dataDirectory,
            List<Member> members,
            String application,
            List<String> variants,
            Release release,
            Arbitration arbiter,
            Timeouts timeouts,
            Limits limits,
            Snapshots snapshots,
            SessionLimits sessions,
            Stream stream,
            @Nullable Tls tls,
            List<InstanceProfile> instances) {
        this(
                group,
                node,
                dataDirectory,
                members,
                application,
                variants,
                release,
                arbiter,
                timeouts,
                limits,
                snapshots,
                sessions,
                stream,
                tls,
                instances,
                Threads.DEFAULT);
    }

    /** Creates a configuration whose instances all run in process, without settings. */
    public NodeConfig(
            String group,
            String node,
            Path dataDirectory,
            List<Member> members,
            String application,
            List<String> variants,
            Release release,
            Arbitration arbiter,
            Timeouts timeouts,
            Limits limits,
            Snapshots snapshots,
            SessionLimits sessions,
            Stream stream,
            @Nullable Tls tls) {
        this(
                group,
                node,
                dataDirectory,
                members,
                application,
                variants,
                release,
                arbiter,
                timeouts,
                limits,
                snapshots,
                sessions,
                stream,
                tls,
                variants.stream().map(InstanceProfile::of).toList());
    }

    /** Creates a configuration with the default stream retention and without TLS. */
    public NodeConfig(
            String group,
            String node,
            Path dataDirectory,
            List<Member> members,
            String application,
            List<String> variants,
            Release release,
            Arbitration arbiter,
            Timeouts timeouts,
            Limits limits,
            Snapshots snapshots,
            SessionLimits sessions) {
        this(
                group,
                node,
                dataDirectory,
                members,
                application,
                variants,
                release,
                arbiter,
                timeouts,
                limits,
                snapshots,
                sessions,
                Stream.DEFAULT,
                null);
    }

    /** Returns a copy with the given stream retention. */
    public NodeConfig with(Stream span) {
        return NodeConfigCopy.of(this, copy -> copy.stream = span);
    }

    /** Returns a copy with the given release level. */
    public NodeConfig with(Release level) {
        return NodeConfigCopy.of(this, copy -> copy.release = level);
    }

    /** Returns a copy with the given TLS settings; null disables TLS. */
    public NodeConfig with(@Nullable Tls files) {
        return NodeConfigCopy.of(this, copy -> copy.tls = files);
    }

    /** Returns a copy with the given limits. */
    public NodeConfig with(Limits bounds) {
        return NodeConfigCopy.of(this, copy -> copy.limits = bounds);
    }

    /** Returns a copy with the given arbitration rules. */
    public NodeConfig with(Arbitration rules) {
        return NodeConfigCopy.of(this, copy -> copy.arbiter = rules);
    }

    /** Returns a copy with the given idle strategy. */
    public NodeConfig with(Threads waiting) {
        return NodeConfigCopy.of(this, copy -> copy.threads = waiting);
    }

    /** Returns a copy with the given bootstrap mode. */
    public NodeConfig with(Bootstrap mode) {
        return NodeConfigCopy.of(this, copy -> copy.bootstrap = mode);
    }

    /** Returns a copy with the given instances. */
    public NodeConfig withInstances(List<InstanceProfile> others) {
        return NodeConfigCopy.of(this, copy -> copy.instances = others);
    }

    /** Returns a copy with the given members, which must include this node. */
    public NodeConfig withMembers(List<Member> others) {
        return NodeConfigCopy.of(this, copy -> copy.members = others);
    }

    /** Returns a copy with the given network settings. */
    public NodeConfig with(Network addresses) {
        return NodeConfigCopy.of(this, copy -> copy.network = addresses);
    }

    /** Returns a copy with the given API port; null for none. */
    public NodeConfig withApi(@Nullable Api port) {
        return with(network.withApi(port));
    }

    /** Returns the settings of the API port, or null if it is off. */
    public @Nullable Api api() {
        return network.api();
    }

    /** Returns the instances whose outputs can be released: all except the shadows. */
    public List<InstanceProfile> fullInstances() {
        return instances.stream().filter(instance -> !instance.isShadow()).toList();
    }

    /** Returns the shadow instances. */
    public List<InstanceProfile> shadows() {
        return instances.stream().filter(InstanceProfile::isShadow).toList();
    }

    /**
     * Returns the shadow instances.
     *
     * @deprecated use {@link #shadows()}
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // the annotation would add a dependency
    public List<InstanceProfile> candidates() {
        return shadows();
    }

    /** Returns this node's entry in {@code members}. */
    public Member self() {
        return members.stream()
                .filter(member -> member.node().equals(node))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("node is not among the members: node=" + node));
    }

    /** Returns this node's entry with the addresses at which it listens. */
    public Member listening() {
        return network.listening(self());
    }

    /**
     * One node of the group.
     *
     * @param node the node id, with the same syntax as a group name
     * @param raftAddress the address for other nodes
     * @param clientAddress the address for clients
     * @param httpAddress the address for the live page and monitoring; null (default) for none
     * @param role voter or observer
     */
    public record Member(
            String node,
            HostPort raftAddress,
            HostPort clientAddress,
            @Nullable HostPort httpAddress,
            Role role) {

        /** Creates a voter. */
        public Member(String node, HostPort raftAddress, HostPort clientAddress, @Nullable HostPort httpAddress) {
            this(node, raftAddress, clientAddress, httpAddress, Role.VOTER);
        }

        /** Creates a voter without an HTTP address. */
        public Member(String node, HostPort raftAddress, HostPort clientAddress) {
            this(node, raftAddress, clientAddress, null);
        }
    }

    /** The role of a member. */
    public enum Role {
        /** Counts towards the quorum and can become leader. */
        VOTER,
        /** Replicates the log but never votes, so it cannot delay a commit. */
        OBSERVER
    }

    /** The release level: when a result may be sent to the client. */
    public enum Release {
        /** Once Raft has committed the input. The default. */
        COMMITTED,
        /** Once a majority that includes the leader has received and executed the input, with or without fsync. */
        COVERED,
        /** Once the leader has executed the input. The result is provisional until it is confirmed or revoked. */
        LOCAL;

        /** Parses {@code committed}, {@code covered} or {@code local}. */
        public static Release parse(String name) {
            for (Release level : values()) {
                if (NodeConfigWriter.name(level).equals(name)) {
                    return level;
                }
            }
            throw new IllegalArgumentException(
                    "invalid value: release=" + name + ", accepted: committed, covered or local");
        }
    }

    /** What happens when instances diverge and no output has a majority. */
    public enum Dispute {
        /** Stop releasing results until an operator decides (default). The halt lasts through restarts and failovers. */
        HALT,
        /** Trust the earliest output and quarantine the instances that disagree. */
        TRUST_EARLIEST
    }

    /**
     * Determines which instance's output is released, and when an instance is quarantined.
     *
     * @param policy {@code earliest} (default): the first output for each input; {@code sticky:WINDOW}: the output of
     *     the instance that was first most often in the last WINDOW inputs; {@code agree:N}: the first output that N
     *     instances agree on; {@code majority}: the output that a majority of the voters computed, with one instance each
     * @param dispute what to do on a divergence without a majority
     * @param stall an instance this much later than another one is quarantined; 100 ms to 1 h, default 10 s
     * @param digestInterval the fewest inputs between two comparisons of the states; 1 to 1,000,000,000, default 1,000
     */
    public record Arbitration(String policy, Dispute dispute, Duration stall, int digestInterval) {

        /** Uses the default digest interval. */
        public Arbitration(String policy, Dispute dispute, Duration stall) {
            this(policy, dispute, stall, 1_000);
        }

        /** The defaults. */
        public static final Arbitration DEFAULT = new Arbitration("earliest", Dispute.HALT, Duration.ofSeconds(10));
    }

    /**
     * The node's timeouts.
     *
     * @param electionMin the minimum election timeout; 10 ms to 60 s, default 400 ms (less causes spurious elections on
     *     two busy cores)
     * @param electionMax the maximum election timeout; above {@code electionMin}, up to 120 s, default 800 ms
     * @param handshake how long a new connection may take to send its first frame; 100 ms to 60 s, default 5 s
     * @param idle how long a connection may stay silent, without even a ping; 1 s to 1 h, default 60 s
     * @param shutdown how long a graceful shutdown waits for requests in flight; 100 ms to 10 min, default 10 s
     * @param replicationPause at release level {@code local}, the minimum interval between log appends to a follower.
     *     Results do not wait for replication at this level, so batching frees CPU for them. Requests for a stricter
     *     level are replicated immediately. 0 to 1 s, default 2 ms
     * @param flushPause at release levels {@code local} and {@code covered}, the interval over which log writes share
     *     one fsync. Results do not wait for the fsync at these levels. Requests for {@code committed} are fsynced
     *     immediately. 0 to 1 s, default 5 ms
     */
    public record Timeouts(
            Duration electionMin,
            Duration electionMax,
            Duration handshake,
            Duration idle,
            Duration shutdown,
            Duration replicationPause,
            Duration flushPause) {

        /** The defaults. */
        public static final Timeouts DEFAULT = new Timeouts(
                Duration.ofMillis(400),
                Duration.ofMillis(800),
                Duration.ofSeconds(5),
                Duration.ofSeconds(60),
                Duration.ofSeconds(10),
                Duration.ofMillis(2),
                Duration.ofMillis(5));

        /** Returns a copy with the given election timeout range. */
        public Timeouts withElection(Duration min, Duration max) {
            return new Timeouts(min, max, handshake, idle, shutdown, replicationPause, flushPause);
        }

        /** Returns a copy with the given shutdown timeout. */
        public Timeouts withShutdown(Duration bound) {
            return new Timeouts(electionMin, electionMax, handshake, idle, bound, replicationPause, flushPause);
        }
    }

    /** The idle strategy of the event loops and the instances' threads. {@link Idle#SPIN} needs a core per thread. */
    public record Threads(Idle idle) {

        /** The defaults. */
        public static final Threads DEFAULT = new Threads(Idle.PARK);
    }

    /**
     * Size and capacity limits.
     *
     * @param inputBytes the maximum size of an input or query; 64 bytes to 16 MiB, default 64 KiB
     * @param outputBytes the maximum output of a state machine for one input; 64 bytes to 16 MiB, default 256 KiB. The
     *     leader's value applies to the group, unless the active version declares more
     * @param entryBytes the maximum bytes of inputs per log entry; {@code inputBytes} + 1 KiB to 32 MiB, default 1 MiB
     * @param entryInputs the maximum inputs per log entry; 1 to 16,384, default 2,048
     * @param entriesInFlight the maximum entries whose results are not yet released; 1 to 64, default 4
     * @param pendingInputs the inputs that may wait for an entry before more are refused; 16 to 1,048,576, default 65,536
     * @param queuedInputs the inputs queued for an instance before log reading pauses; 1,024 to 1,048,576, default 65,536
     * @param connections the maximum client connections; 1 to 100,000, default 10,000
     * @param connectionBytes the maximum bytes buffered for a slow client before it is disconnected; 64 KiB to 1 GiB,
     *     default 16 MiB. If all clients' buffers together exceed a quarter of the heap, clients that hold more than an
     *     equal share of that quarter are disconnected
     */
    public record Limits(
            int inputBytes,
            int outputBytes,
            int entryBytes,
            int entryInputs,
            int entriesInFlight,
            int pendingInputs,
            int queuedInputs,
            int connections,
            int connectionBytes) {

        /** The defaults. */
        public static final Limits DEFAULT =
                new Limits(64 << 10, 256 << 10, 1 << 20, 2_048, 4, 65_536, 65_536, 10_000, 16 << 20);

        /** The overhead of a log entry. {@code entryBytes} must exceed {@code inputBytes} by at least this much. */
        public static final int ENTRY_OVERHEAD_BYTES = 1 << 10;
        /** The upper limit of {@code entryBytes}. */
        public static final int ENTRY_BYTES_MAX = 32 << 20;
        /** The upper limit of {@code entryInputs}. */
        public static final int ENTRY_INPUTS_MAX = 16_384;
        /** The upper limit of {@code entriesInFlight}. */
        public static final int ENTRIES_IN_FLIGHT_MAX = 64;

        /** Returns a copy with the given entry limits. */
        public Limits withEntries(int bytes, int inputs, int inFlight) {
            return new Limits(
                    inputBytes,
                    outputBytes,
                    bytes,
                    inputs,
                    inFlight,
                    pendingInputs,
                    queuedInputs,
                    connections,
                    connectionBytes);
        }
    }

    /**
     * Snapshot frequency and retention. Whichever threshold is reached first triggers a snapshot.
     *
     * @param everyEntries log entries executed since the last snapshot; 100 to 1,000,000,000, default 200,000
     * @param everyBytes input bytes executed since the last snapshot; 1 MiB to 1 TiB, default 64 MiB. For large states
     *     the threshold grows to four times the size of the last snapshot, up to sixteen times this value
     * @param kept the number of snapshots retained; 1 to 100, default 2
     * @param segmentBytes the size of a log segment file; 64 KiB to 1 GiB, default 8 MiB
     * @param erasure the age limits of all stored data; null (default) for none
     */
    public record Snapshots(
            long everyEntries,
            long everyBytes,
            int kept,
            int segmentBytes,
            @Nullable Erasure erasure) {

        /** The defaults. */
        public static final Snapshots DEFAULT = new Snapshots(200_000, 64L << 20, 2, 8 << 20);

        /** Sets no age limits. */
        public Snapshots(long everyEntries, long everyBytes, int kept, int segmentBytes) {
            this(everyEntries, everyBytes, kept, segmentBytes, null);
        }
    }

    /**
     * Limits on deduplication. They affect execution, so they go through the log: the latest leader's values apply.
     *
     * @param timeout a session expires after this much inactivity, measured in log time; 1 s to 30 days, default 1 h
     * @param sessions the maximum number of sessions; 1 to 1,000,000, default 10,000
     * @param answersKept the results cached per session, which also caps a client's window; 1 to 65,536, default 4,096
     * @param answerBytesKept the bytes of results cached per session; 1 KiB to 1 GiB, default 16 MiB
     * @param idempotency the retention of idempotency keys
     */
    public record SessionLimits(
            Duration timeout, int sessions, int answersKept, int answerBytesKept, Idempotency idempotency) {

        /** The defaults. */
        public static final SessionLimits DEFAULT = new SessionLimits(Duration.ofHours(1), 10_000, 4_096, 16 << 20);

        /** Added to the stored timeout to stand for {@link #forgetsExpiredIds}, because a public record never gains a component. */
        private static final Duration FORGETTING = ChronoUnit.MILLENNIA.getDuration();

        /** Creates limits with the default retention of idempotency keys. */
        public SessionLimits(Duration timeout, int sessions, int answersKept, int answerBytesKept) {
            this(timeout, sessions, answersKept, answerBytesKept, Idempotency.DEFAULT);
        }

        /** Returns the inactivity after which a session expires. */
        @Override
        public Duration timeout() {
            return forgetsExpiredIds() ? timeout.minus(FORGETTING) : timeout;
        }

        /** Whether a client id starts again at request 1 once its session has expired, as up to version 1.1. Default false. */
        public boolean forgetsExpiredIds() {
            return timeout.compareTo(FORGETTING) > 0;
        }

        /**
         * Returns a copy that {@linkplain #forgetsExpiredIds forgets expired client ids}. No constructor takes this setting,
         * so call this again on limits that you have built from another's accessors.
         */
        public SessionLimits forgettingExpiredIds() {
            return new SessionLimits(timeout().plus(FORGETTING), sessions, answersKept, answerBytesKept, idempotency);
        }
    }

    /**
     * How much of the result stream this node retains for subscribers, on disk and in memory. Whichever limit is
     * reached first applies. The disk limits are accurate to one sixteenth. Older results can be regenerated by replaying a snapshot and the log.
     *
     * @param memoryResults results kept in memory; 16 to 16,777,216, default 65,536
     * @param memoryBytes bytes kept in memory; 64 KiB to 64 GiB, default 32 MiB
     * @param diskResults results kept on disk, approximately; 16 to 10^15, default 10,000,000
     * @param diskBytes bytes kept on disk, approximately; 0 for none, or 1 MiB to 16 TiB, default 1 GiB
     * @param stall a subscriber that reads no waiting result for this long is disconnected; 100 ms to 1 h, default 10 s
     */
    public record Stream(int memoryResults, long memoryBytes, long diskResults, long diskBytes, Duration stall) {

        /** The defaults. */
        public static final Stream DEFAULT =
                new Stream(65_536, 32L << 20, 10_000_000, 1L << 30, Duration.ofSeconds(10));
    }

    /** Whether clients must present a certificate. */
    public enum ClientCertificates {
        /** No certificate is requested. The default. */
        NONE,
        /** Every client must present a certificate from a trusted CA. */
        REQUIRED
    }

    /**
     * TLS for all connections of the node. Either all nodes of a group use TLS or none does. Nodes authenticate each
     * other by certificates that have the URI {@code dsfm:GROUP/NODE} as a subject alternative name.
     *
     * @param certificate a PEM file with the node's certificate followed by its chain; the certificate must also name
     *     the host of the node's client address
     * @param key a PEM file with the private key, unencrypted, in PKCS#8, PKCS#1 or SEC1
     * @param trust a PEM file with the CAs that sign node and client certificates
     * @param clientCertificates whether clients must present a certificate
     * @param permissions the rights granted to certificate names; empty allows everything. Requires
     *     {@link ClientCertificates#REQUIRED}
     */
    public record Tls(
            Path certificate,
            Path key,
            Path trust,
            ClientCertificates clientCertificates,
            List<Permission> permissions) {

        /** Copies the list and rejects permissions without client certificates. */
        public Tls {
            permissions = List.copyOf(permissions);
            if (!permissions.isEmpty() && clientCertificates != ClientCertificates.REQUIRED) {
                throw new IllegalArgumentException("permissions require client certificates: clientCertificates="
                        + clientCertificates + ", accepted: " + ClientCertificates.REQUIRED);
            }
        }

        /** Creates settings that allow every client everything. */
        public Tls(Path certificate, Path key, Path trust, ClientCertificates clientCertificates) {
            this(certificate, key, trust, clientCertificates, List.of());
        }

        /** Returns a copy with the given permissions. */
        public Tls with(List<Permission> others) {
            return new Tls(certificate, key, trust, clientCertificates, others);
        }
    }
}
