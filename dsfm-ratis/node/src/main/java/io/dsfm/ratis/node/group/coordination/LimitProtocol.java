package io.dsfm.ratis.node.group.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.core.LimitVote.Report;
import io.dsfm.ratis.core.LimitVote.Standing;
import io.dsfm.ratis.core.LimitVote.Vote;
import io.dsfm.ratis.core.MachineCall;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.release.LimitAgent;
import io.dsfm.ratis.node.release.LimitPeers;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Carries the questions and reports of a {@link io.dsfm.ratis.core.LimitVote} between nodes.
 *
 * <pre>
 * question: kind (1 byte), whether the call is a timer (1), term, index, position and sequence (8 each)
 * report:   standing (1), vote (1), the members that have not finished the call, one per line in UTF-8
 * </pre>
 *
 * <p>Threading: {@link #tick} on the tick thread, the rest on any thread; non-blocking.
 */
public final class LimitProtocol implements LimitPeers {

    private static final byte KIND = 5;
    private static final int QUESTION_BYTES = 2 + 4 * Long.BYTES;
    // A constant's place in its list is its code.
    private static final List<Standing> STANDINGS = List.of(
            Standing.RUNNING,
            Standing.WITHOUT_ENTRY,
            Standing.OVER,
            Standing.FAR_OVER,
            Standing.FINISHED,
            Standing.KEPT,
            Standing.SKIPPED);
    private static final List<Vote> VOTES = List.of(Vote.NONE, Vote.KEEP, Vote.FAIL);

    private final ProgressSender sender;
    private final Members members;
    private final PeerNetwork network;
    private final EntryFeed feed;
    private final BooleanSupplier hasJoined;
    /** For each member without a link, an index above which it has not been sent any entry. */
    private final Map<String, Long> lastSentIndex = new ConcurrentHashMap<>();

    public LimitProtocol(
            ProgressSender sender, Members members, PeerNetwork network, EntryFeed feed, BooleanSupplier hasJoined) {
        this.sender = sender;
        this.members = members;
        this.network = network;
        this.feed = feed;
        this.hasJoined = hasJoined;
    }

    public static boolean isRequest(byte[] body) {
        return body.length == QUESTION_BYTES && body[0] == KIND;
    }

    /** Notes which members are unreachable. */
    public void tick() {
        for (String member : others()) {
            if (network.isConnected(member)) {
                lastSentIndex.remove(member);
            } else if (feed.isOpen()) {
                lastSentIndex.putIfAbsent(member, feed.lastIndex());
            }
        }
    }

    public void onLinkUp(String member) {
        lastSentIndex.remove(member);
    }

    @Override
    public String self() {
        return sender.self();
    }

    @Override
    public List<String> voters() {
        return members.voters();
    }

    @Override
    public List<String> members() {
        return Stream.concat(Stream.of(self()), others().stream()).toList();
    }

    private List<String> others() {
        return members.others(self());
    }

    @Override
    public boolean canVote() {
        return hasJoined.getAsBoolean() && members.contains(self()) && areOthersUpgraded();
    }

    /** A member that has not connected since this node started cannot be waited for, since it may never return. */
    private boolean areOthersUpgraded() {
        return others().stream()
                .flatMap(member -> network.featureLevel(member).stream())
                .allMatch(FeatureLevel::supportsLimitVotes);
    }

    @Override
    public Set<String> unreached(MachineCall call) {
        if (sender.leaderTerm() != call.term()) {
            return Set.of();
        }
        return others().stream()
                .filter(member -> lastSentIndex.getOrDefault(member, Long.MAX_VALUE) < call.index())
                .filter(member -> !network.isConnected(member))
                .collect(Collectors.toSet());
    }

    @Override
    public CompletableFuture<Report> ask(String member, MachineCall call) {
        ByteBuffer question = ByteBuffer.allocate(QUESTION_BYTES);
        question.put(KIND).put((byte) (call.kind() == MachineCall.Kind.TIMER ? 1 : 0));
        question.putLong(call.term())
                .putLong(call.index())
                .putLong(call.position())
                .putLong(call.sequence());
        return network.ask(member, PeerMessage.PROGRESS, question.array()).thenApply(LimitProtocol::decode);
    }

    /** Answers another node's question with the report of this node's agent. */
    public static CompletableFuture<byte[]> onRequest(byte[] body, LimitAgent agent) {
        ByteBuffer in = ByteBuffer.wrap(body).position(1);
        MachineCall.Kind kind = in.get() == 1 ? MachineCall.Kind.TIMER : MachineCall.Kind.INPUT;
        return agent.onAsked(new MachineCall(kind, in.getLong(), in.getLong(), in.getLong(), in.getLong()))
                .thenApply(LimitProtocol::encode);
    }

    private static byte[] encode(Report report) {
        byte[] names = String.join("\n", report.unfinished()).getBytes(UTF_8);
        return ByteBuffer.allocate(2 + names.length)
                .put((byte) STANDINGS.indexOf(report.standing()))
                .put((byte) VOTES.indexOf(report.vote()))
                .put(names)
                .array();
    }

    private static Report decode(byte[] body) {
        Set<String> unfinished =
                new String(body, 2, body.length - 2, UTF_8).lines().collect(Collectors.toSet());
        return new Report(STANDINGS.get(body[0]), VOTES.get(body[1]), unfinished);
    }
}
