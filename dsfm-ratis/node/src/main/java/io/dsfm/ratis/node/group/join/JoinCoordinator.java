package io.dsfm.ratis.node.group.join;

import static io.dsfm.ratis.config.Bootstrap.AUTO;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.member.JoinRule;
import io.dsfm.ratis.core.base.member.JoinRule.Bootstrap;
import io.dsfm.ratis.core.base.member.JoinRule.Decision;
import io.dsfm.ratis.core.base.member.JoinRule.Founders;
import io.dsfm.ratis.core.base.member.JoinRule.Rejoin;
import io.dsfm.ratis.core.base.member.JoinRule.Reply;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.node.group.recovery.RecoveryState;
import io.dsfm.ratis.stored.directory.Ancestors;
import io.dsfm.ratis.stored.directory.JoinStateFile;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Tracks whether this node participates in its group, and the group's id. An empty node asks the other members how it
 * may start ({@link JoinRule}). The decision is persisted before the node acts on it.
 *
 * <p>Threading: any thread. The methods that report whether the node is new take no lock, because callers hold their
 * own. Writes a small file a few times in the life of a data directory.
 */
public final class JoinCoordinator {

    private static final Logger LOG = LoggerFactory.getLogger(JoinCoordinator.class);

    /**
     * How long an empty node waits for silent members before it decides without them. All nodes may have started
     * together, and a node with data starts more slowly.
     */
    private static final Duration SETTLED_MIN = Duration.ofSeconds(5);

    /** How long a permission from {@code dsfm bootstrap} lasts. The command renews it while it waits. */
    private static final long PERMIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** An empty node that has not polled for this long has joined or is down. */
    private static final long POLLER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final String SILENT = "does not answer";

    private final Path directory;
    private final String node;
    private final String group;
    private final RecoveryState recovery;
    private final UnaryOperator<String> refusals;
    private final long settledNanos;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final boolean isJoining;
    private final boolean isObserver;
    private final boolean isAutomatic;
    /** The voters and this node. */
    private volatile List<String> members;

    private JoinRule rule;
    /** Until when {@code dsfm bootstrap} permits this node to bootstrap the group. */
    private long permittedUntilNanos = System.nanoTime();
    /** When a member last replied for the first time. More are likely to follow. */
    private long arrivalNanos = System.nanoTime();

    private final Set<String> arrived = new HashSet<>();
    /** The founders' directory ids according to another founder, which this node passes on in turn. */
    private Set<Long> reportedFounders = Set.of();

    private boolean isFounder;
    /** The leader's last entry when it most recently admitted this node as a new member, or null. */
    private @Nullable EntryId leaderLastEntry;

    private volatile boolean isAdded;

    private volatile JoinState state;
    private Ancestors ancestors;
    private volatile boolean isParticipating;
    /** What must be set aside before this node participates, or null. Until then, the state on disk may still be FULL. */
    private @Nullable Damage damage;

    /** When it was last possible that the other nodes elect a leader. */
    private long hopefulNanos = System.nanoTime();

    /** The time of the first poll, or 0. */
    private long startNanos;
    /** The empty nodes that are polling this node. */
    private final Map<String, Poller> pollers = new TreeMap<>();
    /** By member index: the term in which a version 0.1 node claimed to be the leader. */
    private long[] ledTerms;
    /** A node that reported members different from this node's configuration, or null. */
    private @Nullable String otherMembers;
    /** A node that has the group's data but is not in this node's configuration, or null. */
    private @Nullable String unlistedNode;

    private record Poller(long sinceNanos, long lastNanos) {}

    /**
     * Creates the coordinator.
     *
     * @param stored the state loaded from {@code directory}
     * @param isJoining whether the node was started with {@code --join}
     * @param refusals returns why a given node rejects this one, or an empty string
     * @param firstPollId a poll id that no earlier run has used
     */
    public JoinCoordinator(
            NodeConfig config,
            Path directory,
            JoinState stored,
            boolean isJoining,
            RecoveryState recovery,
            UnaryOperator<String> refusals,
            long firstPollId) {
        this.refusals = refusals;
        this.directory = directory;
        this.node = config.node();
        this.group = config.group();
        this.members = config.members().stream().map(NodeConfig.Member::node).toList();
        this.isJoining = isJoining;
        this.isObserver = config.self().role() == NodeConfig.Role.OBSERVER;
        this.isAutomatic = config.bootstrap() == AUTO;
        this.recovery = recovery;
        this.state = stored;
        this.ancestors = Ancestors.read(directory);
        this.isParticipating = stored.status() == JoinStatus.FULL;
        if (stored.admittedAt() != null) {
            recovery.onAdmitted(stored.admittedAt());
        }
        this.rule = new JoinRule(members.size(), members.indexOf(node), stored, firstPollId);
        this.ledTerms = new long[members.size()];
        // By then, any election in which this node voted before losing its disk is over.
        long electionNanos = 2 * config.timeouts().electionMax().toNanos();
        this.settledNanos = Math.max(SETTLED_MIN.toNanos(), electionNanos);
    }

    /** Reports damage, before the node starts. Its state must be {@link JoinStatus#JOINING}. */
    public synchronized void onDamage(Damage found) {
        damage = found;
        LOG.warn("stored data is damaged, asking the other nodes for a good copy: node={}, {}", node, found.found());
    }

    /** Whether this node votes and accepts entries. */
    public synchronized boolean isParticipating() {
        return isParticipating;
    }

    /** Whether this node was the only voter when it started. */
    public boolean isAlone() {
        return members.size() == 1;
    }

    /** Whether this node is being added and has not yet seen the addition committed. */
    public boolean isNew() {
        return !isAdded
                && (isJoining && !isParticipating
                        || state.admittedAt() != null); // read in the order in which they are written
    }

    /**
     * Whether this node has lost data that it has not recovered yet. Its log may end in the distant past, where it was
     * the only voter or not a member.
     */
    public boolean isRejoining() {
        return state.status() == JoinStatus.JOINING && !isAlone();
    }

    /** Whether this node's addition to the group has committed during this run. */
    public boolean isAdded() {
        return isAdded;
    }

    /**
     * Whether the configuration as of {@code entry} is stale: it precedes this node's admission, or the node is still
     * waiting to be admitted.
     */
    public boolean isStale(EntryId entry) {
        boolean isWaiting = isJoining && !isParticipating;
        EntryId admittedAt = state.admittedAt();
        return !isAdded && (isWaiting || admittedAt != null && entry.compareTo(admittedAt) < 0);
    }

    /** Called for each committed configuration entry that lists this node, even as an outgoing member. */
    public void onMember(EntryId entry) {
        if (state.admittedAt() != null && !isStale(entry)) {
            isAdded = true; // persisted by the next onProgress()
        }
    }

    /** Whether this node has taken part in bootstrapping the group during this run. */
    public synchronized boolean isFounder() {
        return isFounder;
    }

    /** Returns the directory ids of the nodes that bootstrapped the group, as far as this node knows them. */
    public Set<Long> founders() {
        return state.founders();
    }

    /** Records the founders that another node reports, if this node is one of them. */
    public synchronized void onFounders(Set<Long> founders) {
        if (founders.contains(state.directoryId())) {
            reportedFounders = founders;
        }
    }

    /** Lets this node bootstrap the group for a short time, if all members are empty. */
    public synchronized void permitBootstrap() {
        permittedUntilNanos = System.nanoTime() + PERMIT_NANOS;
    }

    public synchronized long pollId() {
        return rule.pollId();
    }

    public synchronized long directoryId() {
        return state.directoryId();
    }

    /** Returns the group id, or {@link JoinState#NO_IDENTITY} while it is not known. */
    public synchronized long identity() {
        return state.identity();
    }

    /** Whether the group was created without nodes of version 0.1. Takes no lock, because the network asks too. */
    public boolean excludesLegacyNodes() {
        long identity = state.identity();
        return identity != JoinState.NO_IDENTITY && identity != JoinState.FIRST_FORMAT;
    }

    /** Returns the group id in hexadecimal, or an empty string while it is unknown. */
    public String groupIdText() {
        long identity = identity();
        return identity == JoinState.NO_IDENTITY ? "" : HexFormat.of().toHexDigits(identity);
    }

    /** Returns the ids of the groups that this one was restored from, newest first. */
    public synchronized List<Long> ancestors() {
        return ancestors.of(state.identity());
    }

    /** Stores the ancestors in a reply. Call it before {@link #onReply}, since the polls end once the group id is known. */
    public synchronized void onAncestors(Ancestors reported) {
        boolean isNews =
                reported.ids().size() > ancestors.of(reported.groupId()).size();
        if (isNews && JoinState.isSameGroup(state.identity(), reported.groupId())) {
            try {
                reported.write(directory);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot write the ancestors: directory=" + directory + ", " + e, e);
            }
            ancestors = reported;
        }
    }

    /** Answers a join poll. {@code isNewMember} means that the polling node has never voted in this group. */
    public synchronized Reply reply(
            long requesterDirectoryId, boolean isNewMember, long term, EntryId last, boolean isLeader) {
        return new Reply(
                state.status(),
                state.directoryId(),
                state.identity(),
                isNewMember || state.founders().contains(requesterDirectoryId),
                term,
                last,
                isLeader);
    }

    /**
     * Processes a reply to this node's poll.
     *
     * @param isFollowed whether the sender is this node's leader, whose group id then also applies to this node
     */
    public synchronized void onReply(String from, long pollId, Reply reply, boolean isFollowed) {
        if (reply.countedRequester() && reply.isLeader()) {
            leaderLastEntry = reply.last();
        }
        int index = members.indexOf(from);
        if (index >= 0) {
            rule.onReply(index, pollId, reply);
            arrivalNanos = arrived.add(from) ? System.nanoTime() : arrivalNanos;
        }
        if (isParticipating && isFollowed && reply.identity() != JoinState.NO_IDENTITY) {
            onGroupId(reply.identity());
        }
    }

    /**
     * Processes a reply from a node with newer members. Quorums computed from this node's configuration would be wrong,
     * so the reply is not counted.
     */
    public synchronized void onOtherMembers(String from) {
        otherMembers = from;
        rule.onOtherMembers();
    }

    /**
     * Makes a node with incomplete data start its poll again, among other members. The new poll id keeps earlier
     * replies from counting.
     *
     * @param nodes the group's current voters and this node
     * @return false if the node does not wait to rejoin, or would have nobody to ask
     */
    public synchronized boolean tryChangeMembers(List<String> nodes) {
        if (isParticipating || !isRejoining() || nodes.size() == 1) {
            return false;
        }

        members = List.copyOf(nodes);
        rule = new JoinRule(nodes.size(), nodes.indexOf(node), state, rule.pollId() + 1);
        ledTerms = new long[nodes.size()];
        otherMembers = null;
        LOG.info("the voters have changed while this node was down: node={}, polling={}", node, nodes);
        return true;
    }

    /** Records that a node has data for a group of this name, even if it rejects this node's connection. */
    public synchronized void onData(String from) {
        int index = members.indexOf(from);
        if (index >= 0) {
            rule.onData(index);
        } else if (!isParticipating) {
            unlistedNode = from;
            rule.onOtherMembers();
        }
    }

    /** Records a version 0.1 node's claim to be the leader, which precedes the rest of its reply. */
    public synchronized void onLegacyLeader(String from, long term) {
        int index = members.indexOf(from);
        if (index >= 0) {
            ledTerms[index] = term;
        }
    }

    /** Processes a reply from a version 0.1 node. Such a node always participates, even when empty. */
    public synchronized void onLegacyReply(String from, long pollId, long term, EntryId last) {
        int index = members.indexOf(from);
        boolean hasData = !last.equals(EntryId.NONE);
        Reply reply = new Reply(
                hasData ? JoinStatus.FULL : JoinStatus.NEW,
                -1L - index, // real directory ids are positive
                hasData ? JoinState.FIRST_FORMAT : JoinState.NO_IDENTITY,
                false,
                term,
                last,
                hasData && ledTerms[index] == term);
        onReply(from, pollId, reply, false);
    }

    /**
     * Starts participating if the replies allow it, and persists the decision.
     *
     * @param terms moves Raft to the given term and prevents another vote in it
     * @param hasHeardCallers whether running nodes that this node's configuration omits have had their say
     * @return whether the node has started to participate in this call
     * @throws DamagedDataException if the group cannot repair this node
     */
    public synchronized boolean tryParticipate(TermAdvancer terms, boolean hasHeardCallers)
            throws IOException, DamagedDataException {
        if (isParticipating) {
            return false;
        }
        long now = System.nanoTime();
        startNanos = startNanos == 0 ? now : startNanos;
        Decision decision = rule.decide(
                now - startNanos >= settledNanos, hasHeardCallers ? requiredFounders(now) : Founders.FORBIDDEN);
        if (decision instanceof Rejoin && isObserver && state.status() == JoinStatus.NEW) {
            // Ratis cannot advance a non-voter's term. Wait for a leader to confirm that this node has never voted.
            decision = null;
        }
        if (decision instanceof Bootstrap begin) {
            boolean isMixed = begin.founders().stream().anyMatch(directoryId -> directoryId < 0);
            long identity = isMixed ? JoinState.FIRST_FORMAT : begin.identity();
            EntryId admittedAt = isJoining ? leaderLastEntry : null;
            Set<Long> founders = begin.founders().isEmpty() ? reportedFounders : begin.founders();
            persist(new JoinState(JoinStatus.FULL, state.directoryId(), identity, founders, admittedAt));
            isFounder = !isJoining && !isObserver;
            if (admittedAt == null) {
                recovery.begin();
            } else {
                recovery.join(admittedAt);
                recovery.onAdmitted(admittedAt);
            }
            LOG.info(
                    "participating in the group for the first time: node={}, group={}, nodes without data={}",
                    node,
                    group,
                    Math.max(1, founders.size()));
        } else if (decision instanceof Rejoin join) {
            if (isJoining) { // started as a learner it would not vote, and would lose track of its earlier vote
                throw new IOException(
                        "it is already a member and has lost its data; restart it without '--join' to recover the data");
            }
            write(state.withStatus(JoinStatus.JOINING).withIdentity(join.identity()));
            if (damage != null) { // only now, so that a crash cannot hide the loss
                damage.removal().run();
                damage = null;
            }
            if (!isObserver) { // it has never voted
                terms.advanceTo(join.term());
            }
            recovery.join(join.floor());
            LOG.info(
                    "this node's data is missing or incomplete, rejoining from its peers: node={}, group={},"
                            + " identity={}, term={}, floor={}",
                    node,
                    group,
                    groupIdText(),
                    join.term(),
                    join.floor());
        } else {
            requireRepairable(now);
            warnIfWaiting(now);
            return false;
        }
        isParticipating = true;
        return true;
    }

    /** The wait allows for an election among nodes that are being repaired themselves. */
    private void requireRepairable(long now) throws DamagedDataException {
        if (damage == null || now == startNanos || !rule.lacksIntactMajority()) {
            hopefulNanos = now;
        } else if (now - hopefulNanos >= 2 * settledNanos) {
            throw new DamagedDataException(
                    directory,
                    damage.found(),
                    "too few other nodes are intact to repair it (" + String.join(", ", describeOthers())
                            + "): replace the damaged files with good copies, or see 'dsfm recover'");
        }
    }

    private Founders requiredFounders(long now) {
        if (isJoining || isObserver) {
            return Founders.FORBIDDEN;
        }
        if (isAutomatic) {
            return now - arrivalNanos >= settledNanos ? Founders.MAJORITY : Founders.ALL;
        }
        return now - permittedUntilNanos < 0 ? Founders.ALL : Founders.FORBIDDEN;
    }

    /** Records a poll from an empty node, and warns if that node has been waiting for long. */
    public synchronized void onPolled(String from) {
        long now = System.nanoTime();
        Poller before = pollers.get(from);
        boolean isAgain = before != null && now - before.lastNanos() < POLLER_TIMEOUT_NANOS;
        pollers.put(from, new Poller(isAgain ? before.sinceNanos() : now, now));
        if (isParticipating && isWaitingLong(from, now)) {
            String reported = waitingWarning(from);
            LOG.atLevel(warning.isDue(reported, now) ? Level.WARN : Level.DEBUG).log("{}", reported);
        }
    }

    public interface TermAdvancer {
        void advanceTo(long term) throws IOException;
    }

    private void warnIfWaiting(long now) {
        String waiting = waiting();
        if (now - startNanos >= settledNanos && waiting != null) {
            Level level = warning.isDue(waiting, now) ? Level.WARN : Level.DEBUG;
            LOG.atLevel(level).log("{}", waiting);
        }
    }

    /** Updates the persisted join state once this node has caught up, or its addition has committed. */
    public synchronized void onProgress() {
        if (isParticipating && state.status() == JoinStatus.JOINING && !recovery.isRecovering()) {
            persist(state.withStatus(JoinStatus.FULL));
            LOG.info("this node has recovered its data: node={}, group={}, identity={}", node, group, groupIdText());
        }
        if (isAdded && state.admittedAt() != null) {
            persist(state.added());
        }
    }

    /** Adopts the group id, which is derived from the log's first committed entry, unless it is already known. */
    public synchronized void onGroupId(long identity) {
        if (state.identity() == JoinState.NO_IDENTITY) {
            persist(state.withIdentity(identity));
            LOG.info("group id assigned: node={}, group={}, identity={}", node, group, groupIdText());
        }
    }

    /** Rewrites the join state's file if it is damaged, and returns whether it was. */
    public boolean repairFile() throws IOException {
        if (JoinStateFile.isIntact(directory)) {
            return false;
        }

        synchronized (this) {
            if (damage == null) { // otherwise it is written once the node rejoins
                new DamagedFiles(directory).keepCopy(directory.resolve(JoinStateFile.NAME));
                JoinStateFile.write(directory, state);
            }
        }
        return true;
    }

    private void persist(JoinState next) {
        if (!next.equals(state)) {
            write(next);
        }
    }

    private void write(JoinState next) {
        try {
            JoinStateFile.write(directory, next);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the join state: directory=" + directory + ", " + e, e);
        }
        state = next;
    }

    /** Returns warnings about nodes that cannot join or that reject this node. */
    public synchronized List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        String waiting = waiting();
        if (waiting != null) {
            warnings.add(waiting);
        }
        warnings.addAll(rejections());
        for (String other : pollers.keySet()) {
            if (isWaitingLong(other, System.nanoTime())) {
                warnings.add(waitingWarning(other));
            }
        }
        return warnings;
    }

    private boolean isWaitingLong(String other, long now) {
        Poller asked = pollers.get(other);
        return asked != null
                && now - asked.lastNanos() < POLLER_TIMEOUT_NANOS
                && now - asked.sinceNanos() >= SETTLED_MIN.toNanos();
    }

    private String waitingWarning(String other) {
        return "node " + other + " has no data, so its vote does not count: group=" + group
                + "; it recovers once enough other nodes are up; if its disk was not mounted, restart it with its data";
    }

    /** Describes what this node is waiting for, or returns null if it participates. */
    synchronized @Nullable String waiting() {
        if (isParticipating) {
            return null;
        }
        if (damage != null && otherMembers == null) {
            return "node " + node + " has damaged data, and does not vote until it knows that group " + group
                    + " has a good copy: " + String.join(", ", describeOthers()) + "; " + damage.found();
        }
        if (otherMembers != null && state.status() == JoinStatus.JOINING) {
            return "node " + node + " has incomplete data, and the voters of group " + group
                    + " have changed (reported by " + otherMembers + "): list them in its configuration as"
                    + " 'dsfm member list' shows them, and restart it; if its own role has changed, move its data directory aside";
        }
        if (otherMembers != null) {
            return "node " + node + " has no data, and its configuration does not list the voters of group " + group
                    + " (reported by " + otherMembers + "): list them as 'dsfm member list' shows them, and restart it";
        }
        String hint = isAutomatic || isJoining || isObserver ? "" : "; if the group is new, run 'dsfm bootstrap'";
        if (members.size() == 1 && unlistedNode == null && isAutomatic && !isJoining && !isObserver) {
            return null; // about to start its group
        }
        if (members.size() == 1) {
            return "node " + node + " has no data and does not start a new group " + group + ", because "
                    + (unlistedNode == null
                            ? "it is configured or started not to" + hint
                            : unlistedNode
                                    + " has data of that group: list the voters as 'dsfm member list' shows them")
                    + "; if its disk was not mounted, restart it with its data";
        }
        List<String> others = describeOthers();
        boolean isAnySilent = others.stream().anyMatch(other -> other.endsWith(SILENT));
        return "node " + node + " has no data and does not vote until it knows the state of the other nodes of group "
                + group + ": " + String.join(", ", others)
                + (isAnySilent ? "; start the nodes that do not answer" : "")
                + "; if a node's disk was not mounted, restart it with its data"
                + hint
                + (unlistedNode == null
                        ? ""
                        : "; its configuration does not list " + unlistedNode
                                + ", which has data of the group: list the"
                                + " voters as 'dsfm member list' shows them");
    }

    private List<String> describeOthers() {
        List<String> others = new ArrayList<>();
        for (int index = 0; index < members.size(); index++) {
            if (!members.get(index).equals(node)) {
                Reply reported = rule.lastReply(index);
                others.add(members.get(index) + " "
                        + (reported == null ? SILENT : reported.status().description()));
            }
        }
        return others;
    }

    /** Describes each member that rejects this node. Commands up to version 1.1 match the text. */
    public synchronized List<String> rejections() {
        List<String> rejections = new ArrayList<>();
        for (String other : members) {
            String refusal = refusals.apply(other);
            if (!refusal.isEmpty()) {
                rejections.add(other + " rejects this node: " + refusal);
            }
        }
        return rejections;
    }
}
