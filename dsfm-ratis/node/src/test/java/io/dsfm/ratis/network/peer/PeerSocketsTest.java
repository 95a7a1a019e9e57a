package io.dsfm.ratis.network.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.network.legacy.LegacyAdapter;
import io.dsfm.ratis.peer.Claim;
import io.dsfm.ratis.peer.ClientAddresses;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.Introduction;
import io.dsfm.ratis.peer.PeerBody;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerReceiver;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.wire.SocketTransport;
import io.netty.channel.EventLoopGroup;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Links between two nodes over sockets of this machine. */
@Tag("slow")
@Timeout(60)
final class PeerSocketsTest {

    private static final int RECONNECTIONS = 100;
    /** How long a node may take to answer. */
    private static final Duration ANSWER = Duration.ofSeconds(2);

    private static final PeerMessage MESSAGE = PeerMessage.APPEND_ENTRIES;

    private final List<Integer> ports = FreePorts.find(3);

    @Test
    void linksThatAreGivenUpAreMadeAgainAndNobodyIsTakenForGone() throws Exception {
        Events events = new Events();
        try (PeerSockets first = start("n1", 0, "n2", 1, events);
                PeerSockets second = start("n2", 1, "n1", 0, new Events())) {
            assertThat(events.next()).isEqualTo("up n2");
            for (int i = 0; i < RECONNECTIONS; i++) {
                first.reconnect().get(10, TimeUnit.SECONDS);
                assertThat(events.next()).isEqualTo("down n2");
                assertThat(events.next()).isEqualTo("up n2");
                assertThat(first.isConnected("n2")).isTrue();
                assertThat(first.ask("n2", MESSAGE, new byte[] {7}).get(10, TimeUnit.SECONDS))
                        .containsExactly(7);
            }
            assertThat(events.all).isEmpty();
            assertThat(second.address().getPort()).isEqualTo(ports.get(1));
        }
    }

    @Test
    void aNodeThatHasEndedIsGoneOnceAndIsFoundWhenItIsBack() throws Exception {
        Events events = new Events();
        try (PeerSockets first = start("n1", 0, "n2", 1, events)) {
            for (int i = 0; i < 3; i++) {
                PeerSockets second = start("n2", 1, "n1", 0, new Events());
                assertThat(events.next()).isEqualTo("up n2");
                second.close();
                assertThat(events.next()).isEqualTo("down n2");
                assertThat(events.next()).isEqualTo("gone n2");
            }
            assertThat(first.isConnected("n2")).isFalse();
            assertThat(events.all).isEmpty();
        }
    }

    /** The test runs on the link's event loop, so that the reset comes before the link learns that it has connected. */
    @Test
    void aNodeThatAcceptsAConnectionAndResetsItIsNotGone() throws Exception {
        EventLoopGroup loop = SocketTransport.INSTANCE.eventLoops(1, "n1");
        Map<String, InetSocketAddress> others = Map.of("n2", address(1));
        Events events = new Events();
        try (ServerSocketChannel other = ServerSocketChannel.open().bind(address(1));
                PeerSockets first = new PeerSockets("g", "n1", "same", address(0), others, ANSWER, null, loop)) {
            first.start(events);
            CompletableFuture<Void> isReset = new CompletableFuture<>();
            try (Socket link = other.socket().accept()) {
                link.getOutputStream().write(frame(Frame.WELCOME, new byte[0]));
                assertThat(events.next()).isEqualTo("up n2");
                other.configureBlocking(false);
                loop.execute(() -> {
                    var unused = first.reconnect();
                    resetNextConnection(other, loop, isReset);
                });
                isReset.get(30, TimeUnit.SECONDS);
            }

            other.configureBlocking(true);
            try (Socket link = other.socket().accept()) {
                link.getOutputStream().write(frame(Frame.WELCOME, new byte[0]));
                assertThat(events.next()).isEqualTo("down n2");
                assertThat(events.next()).isEqualTo("up n2");
            }
        }
    }

    /** Polls between the loop's other tasks, which all run before it looks at its sockets again. */
    private static void resetNextConnection(
            ServerSocketChannel server, EventLoopGroup loop, CompletableFuture<Void> isReset) {
        try (SocketChannel accepted = server.accept()) {
            if (accepted == null) {
                loop.execute(() -> resetNextConnection(server, loop, isReset));
            } else {
                accepted.socket().setSoLinger(true, 0);
                isReset.complete(null);
            }
        } catch (IOException e) {
            isReset.completeExceptionally(e);
        }
    }

    /** Packets that vanish reset nothing; on this link nothing is asked that would be missed. */
    @Test
    void aLinkOnWhichNothingIsAskedAndNobodyAnswersIsGivenUp() throws Exception {
        Events events = new Events();
        try (ServerSocket silent = new ServerSocket(ports.get(1), 10, InetAddress.getLoopbackAddress());
                PeerSockets first = start("n1", 0, "n2", 1, events)) {
            try (Socket link = silent.accept()) {
                link.getOutputStream()
                        .write(ByteBuffer.allocate(14)
                                .putInt(10)
                                .put((byte) Frame.WELCOME)
                                .array());
                assertThat(events.next()).isEqualTo("up n2");
                assertThat(first.isConnected("n2")).isTrue();

                assertThat(events.next()).isEqualTo("down n2");
            }
        }
    }

    @Test
    void aLinkOnWhichNothingIsAskedStaysUp() throws Exception {
        Events events = new Events();
        try (PeerSockets first = start("n1", 0, "n2", 1, events);
                PeerSockets second = start("n2", 1, "n1", 0, new Events())) {
            assertThat(events.next()).isEqualTo("up n2");

            assertThat(events.all.poll(4, TimeUnit.SECONDS))
                    .isNull(); // a probe is due after one, and its answer after one more

            assertThat(first.isConnected("n2")).isTrue();
            assertThat(second.address().getPort()).isEqualTo(ports.get(1));
        }
    }

    /** As one does that loads a large snapshot. */
    @Test
    void aNodeThatTakesLongForAnAnswerAndIsHeardKeepsItsLink() throws Exception {
        Events events = new Events();
        Events busy = new Events();
        busy.answer = new CompletableFuture<>();
        try (PeerSockets first = start("n1", 0, "n2", 1, events);
                PeerSockets second = start("n2", 1, "n1", 0, busy)) {
            assertThat(events.next()).isEqualTo("up n2");
            CompletableFuture<byte[]> answer = first.ask("n2", MESSAGE, new byte[] {7});
            CompletableFuture<byte[]> vote = first.ask("n2", PeerMessage.REQUEST_VOTE, new byte[] {7});

            assertThat(vote).as("what takes no time").failsWithin(10, TimeUnit.SECONDS);
            assertThat(answer).isNotDone();
            busy.answer.complete(new byte[] {8});

            assertThat(answer.get(10, TimeUnit.SECONDS)).containsExactly(8);
            assertThat(events.all).as("down").isEmpty();
            assertThat(second.address().getPort()).isEqualTo(ports.get(1));
        }
    }

    /** Over a slow link it takes longer than an answer may. */
    @Test
    void whoeverIsSentALongMessageTellsThatItComes() throws Exception {
        try (PeerSockets first = start("n1", 0, "n2", 1, new Events());
                Socket slow = new Socket(InetAddress.getLoopbackAddress(), ports.get(0))) {
            byte[] hello = new Hello("g", "n2", "n1", "same").encode();
            DataOutputStream out = new DataOutputStream(slow.getOutputStream());
            DataInputStream in = new DataInputStream(slow.getInputStream());
            out.writeInt(10 + hello.length);
            out.writeByte(Frame.HELLO);
            out.write(new byte[9]);
            out.write(hello);
            byte[] welcome = in.readNBytes(in.readInt());
            assertThat(welcome[0]).isEqualTo((byte) Frame.WELCOME);

            out.writeInt(1 << 20); // never comes to its end
            long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
            while (in.available() < 14 && System.nanoTime() - deadlineNanos < 0) {
                out.writeByte(0);
                LockSupport.parkNanos(1_000_000);
            }

            assertThat(in.available()).isGreaterThanOrEqualTo(14);
            assertThat(in.readInt()).isEqualTo(10);
            assertThat(in.readByte()).isEqualTo((byte) Frame.REPLY);
            assertThat(in.readByte()).isZero();
            assertThat(in.readLong()).as("no question").isZero();
            assertThat(first.isConnected("n2")).isFalse();
        }
    }

    /** Only the reply to an append acknowledges entries or confirms leadership. */
    @Test
    void neitherAKeepAliveNorAPartialReplyAnswersARequest() throws Exception {
        Events events = new Events();
        try (ServerSocket other = new ServerSocket(ports.get(1), 10, InetAddress.getLoopbackAddress());
                PeerSockets first = startWithLongTimeout(events);
                Socket link = welcome(other)) {
            assertThat(events.next()).isEqualTo("up n2");
            CompletableFuture<byte[]> answer = first.ask("n2", MESSAGE, new byte[] {7});
            byte[] reply = replyTo(link, MESSAGE, new byte[] {8, 9});

            link.getOutputStream().write(frame(Frame.REPLY, new byte[0])); // a keep-alive
            link.getOutputStream().write(reply, 0, reply.length - 1);
            link.shutdownOutput();

            assertThatThrownBy(() -> answer.get(30, TimeUnit.SECONDS)).hasMessageContaining("connection lost");
        }
    }

    @Test
    void urgentRequestsPassBulkDataOnASecondConnectionThatEndsWithTheFirst() throws Exception {
        Events events = new Events();
        try (ServerSocket other = new ServerSocket(ports.get(1), 10, InetAddress.getLoopbackAddress());
                PeerSockets first = startWithLongTimeout(events);
                Socket link = welcome(other)) {
            assertThat(events.next()).isEqualTo("up n2");

            CompletableFuture<byte[]> bulk = first.ask("n2", MESSAGE, new byte[1 << 20]); // never read

            try (Socket second = welcome(other)) {
                second.getOutputStream().write(frame(Frame.TELL, new byte[] {7}));
                assertThat(events.next())
                        .as("after the welcome, and no second 'up'")
                        .isEqualTo("told by n2");
                for (PeerMessage message : List.of(PeerMessage.REQUEST_VOTE, PeerMessage.APPEND_ENTRIES)) {
                    CompletableFuture<byte[]> answer = first.askUrgently("n2", message, PeerBody.of(new byte[] {7}));
                    second.getOutputStream().write(replyTo(second, message, new byte[] {8}));
                    assertThat(answer.get(30, TimeUnit.SECONDS)).containsExactly(8);
                }
                assertThat(bulk).isNotDone();

                link.shutdownOutput();

                assertThatThrownBy(() -> replyTo(second, MESSAGE, new byte[0])).isInstanceOf(EOFException.class);
            }
        }
    }

    @Test
    void aNodeDeclaresItsFeatureLevel() throws Exception {
        Events events = new Events();
        try (PeerSockets first = start("n1", 0, "n2", 1, new Events())) {
            assertThat(first.featureLevel("n2")).isEmpty();
            try (PeerSockets second = start("n2", 1, "n1", 0, events)) {
                assertThat(events.next()).isEqualTo("up n1");
                assertThat(first.featureLevel("n2")).contains(FeatureLevel.LATEST);
                assertThat(second.isConnected("n1")).isTrue();
            }
            try (Socket earlier = new Socket(InetAddress.getLoopbackAddress(), ports.get(0))) {
                byte[] hello = new Hello("g", "n2", "n1", "same").encode();
                DataOutputStream out = new DataOutputStream(earlier.getOutputStream());
                out.writeInt(10 + hello.length);
                out.writeByte(Frame.HELLO);
                out.write(new byte[9]);
                out.write(hello, 0, hello.length);
                assertThat(new DataInputStream(earlier.getInputStream()).readInt())
                        .isEqualTo(10 + FeatureGate.welcome().length);
                assertThat(first.featureLevel("n2")).contains(FeatureLevel.LEGACY);
            }
        }
    }

    /** One was away while the group changed its members, and the file of the other was brought up to date. */
    @Test
    void aNodeThatHasNotHeardOfAChangeOfMembersWorksWithOneThatHas() throws Exception {
        Events events = new Events();
        try (PeerSockets outdated = start("n1", 0, "n2", 1, events);
                PeerSockets second = make("n2", "other", 1, "n1", 0)) {
            second.onMembers(Map.of("n1", List.of(address(0))));
            Events seconds = new Events();
            second.start(seconds);

            assertThat(events.next()).isEqualTo("up n2");
            assertThat(seconds.next()).isEqualTo("up n1");
            assertThat(outdated.isConnected("n2")).isTrue();
        }
    }

    @Test
    void aNodeThatComesBackUnderItsNameIsReachedAtItsNewAddress() throws Exception {
        Events events = new Events();
        try (PeerSockets first = start("n1", 0, "n2", 0, events);
                PeerSockets second = start("n2", 1, "n1", 0, new Events())) {
            first.onMembers(Map.of("n2", List.of(address(1))));

            assertThat(events.next()).isEqualTo("up n2");
            assertThat(second.address().getPort()).isEqualTo(ports.get(1));
        }
    }

    /** It was let in for its data, and is a member of which this one has not heard yet. */
    @Test
    void aNodeToWhichThereIsNoLinkIsAnsweredOnItsOwn() throws Exception {
        Events events = new Events();
        Introduction data = new Introduction("kv", () -> 1, () -> 7);
        try (PeerSockets outdated = make("n1", "same", 0, "n3", 1);
                PeerSockets asking = make("n2", Hello.UNKNOWN, 1, "n1", 0)) {
            outdated.introduce(data);
            outdated.start(new Events());
            asking.introduce(data);
            asking.start(events);
            assertThat(events.next()).isEqualTo("up n1");

            outdated.tell("n2", PeerMessage.PROGRESS, new byte[] {7});

            assertThat(events.next()).isEqualTo("told by n1");
        }
    }

    /** As after a power cut: who leads, and could be told where the node is now, has yet to be elected. */
    @Test
    void aNodeThatHasMovedIsAnsweredThoughItsNewAddressIsNotKnown() throws Exception {
        Events events = new Events();
        try (PeerSockets outdated = start("n1", 0, "n2", 2, new Events()); // where nothing listens any more
                PeerSockets moved = start("n2", 1, "n1", 0, events)) {
            assertThat(events.next()).isEqualTo("up n1");

            outdated.tell("n2", PeerMessage.PROGRESS, new byte[] {7});

            assertThat(events.next()).isEqualTo("told by n1");
            assertThat(moved.isConnected("n1")).isTrue();
        }
    }

    @Test
    void aResponseUsesTheConnectionFromANodeThatAcceptsIt() throws Exception {
        Events events = new Events();
        try (ServerSocket other = new ServerSocket(ports.get(1), 10, InetAddress.getLoopbackAddress());
                PeerSockets first = start("n1", 0, "n2", 1, events);
                Socket outbound = other.accept()) {
            outbound.getOutputStream().write(frame(Frame.WELCOME, new byte[0]));
            assertThat(events.next()).isEqualTo("up n2");
            assertThat(nextKind(outbound)).isEqualTo(Frame.HELLO);
            Hello earlier = new Hello("g", "n2", "n1", "same");

            try (Socket inbound = call(earlier)) {
                first.tellBack("n2", MESSAGE, new byte[] {7});
                assertThat(nextKind(outbound)).isEqualTo(Frame.TELL);
                assertThat(inbound.getInputStream().available()).isZero();
            }
            try (Socket inbound = call(earlier.with(Introduction.UNKNOWN, earlier.addresses(), earlier.secret()))) {
                first.tellBack("n2", PeerMessage.PROGRESS, new byte[] {7});
                assertThat(nextKind(inbound)).isEqualTo(Frame.TELL);
            }
        }
    }

    /** The peer is upgraded and then downgraded, and its last hello always says the opposite of its welcome. */
    @Test
    void eachConnectionHasTheEncodingOfItsOwnHandshake() throws Exception {
        byte[] notice = Peer.Notice.newBuilder()
                .setExecuted(Peer.Executed.newBuilder()
                        .setEntry(Peer.EntryId.getDefaultInstance())
                        .setWatermark(Peer.Watermark.getDefaultInstance()))
                .build()
                .toByteArray();
        byte[] legacy = LegacyAdapter.writeNotice(notice);
        Events events = new Events();
        try (ServerSocket other = new ServerSocket(ports.get(1), 10, InetAddress.getLoopbackAddress());
                PeerSockets first = new PeerSockets(
                        "g",
                        "n1",
                        "same",
                        address(0),
                        Map.of("n2", address(1)),
                        Duration.ofMinutes(1),
                        null,
                        SocketTransport.INSTANCE.eventLoops(1, "n1"))) {
            first.start(events);
            for (boolean isOld : new boolean[] {true, false, true}) {
                try (Socket outbound = other.accept()) {
                    outbound.getOutputStream().write(frame(Frame.WELCOME, new byte[] {(byte) (isOld ? 7 : 8)}));
                    assertThat(events.next()).isEqualTo("up n2");
                    assertThat(nextKind(outbound)).isEqualTo(Frame.HELLO);
                    Hello hello = new Hello(
                            "g",
                            "n2",
                            "n1",
                            "same",
                            "",
                            0,
                            0,
                            true,
                            ClientAddresses.UNKNOWN,
                            Claim.IMPLIED,
                            isOld ? 8 : 7,
                            "");
                    try (Socket inbound = call(hello)) {
                        first.tell("n2", PeerMessage.PROGRESS, notice);
                        first.tellBack("n2", PeerMessage.PROGRESS, notice);
                        assertThat(nextFrame(outbound)).endsWith(isOld ? legacy : notice);
                        assertThat(nextFrame(inbound)).endsWith(isOld ? notice : legacy);

                        for (Socket socket : List.of(outbound, inbound)) {
                            byte[] body = isOld == socket.equals(outbound) ? legacy : notice;
                            socket.getOutputStream().write(frame(Frame.TELL, PeerMessage.PROGRESS, body));
                            assertThat(events.next()).isEqualTo("told by n2");
                            assertThat(events.told).isEqualTo(notice);
                        }
                    }
                }
                assertThat(events.next()).isEqualTo("down n2");
            }
        }
    }

    /** Only the direction towards the node is broken. */
    @Test
    void oneWayMessagesDoNotKeepALinkWithUnansweredRequestsUp() throws Exception {
        Events events = new Events();
        try (ServerSocket deaf = new ServerSocket(ports.get(1), 10, InetAddress.getLoopbackAddress());
                PeerSockets first = start("n1", 0, "n2", 1, events);
                Socket link = deaf.accept()) {
            link.getOutputStream().write(frame(Frame.WELCOME, new byte[0]));
            assertThat(events.next()).isEqualTo("up n2");
            CompletableFuture<byte[]> answer = first.ask("n2", MESSAGE, new byte[] {7});

            long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            try {
                while (!answer.isDone() && System.nanoTime() - deadlineNanos < 0) {
                    link.getOutputStream().write(frame(Frame.TELL, new byte[] {7}));
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
                }
            } catch (SocketException e) {
                // the node has closed the link, and is about to fail the request
            }

            assertThat(System.nanoTime() - deadlineNanos).isNegative();
            assertThatThrownBy(answer::join).hasMessageContaining("connection lost");
        }
    }

    /** The backlog stands for the entries that a restarted follower has missed. */
    @Test
    void aBacklogOnOneConnectionDoesNotHoldUpAnother() throws Exception {
        int backlog = 32;
        Map<String, InetSocketAddress> others = Map.of("n2", address(1), "n3", address(2));
        EventLoopGroup loop = SocketTransport.INSTANCE.eventLoops(1, "n1");
        Events events = new Events();
        try (PeerSockets first = new PeerSockets("g", "n1", "same", address(0), others, ANSWER, null, loop)) {
            first.start(events);
            try (Socket leader = call(new Hello("g", "n2", "n1", "same"));
                    Socket follower = call(new Hello("g", "n3", "n1", "same"))) {
                leader.setTcpNoDelay(true);
                CompletableFuture<Void> isPaused = new CompletableFuture<>();
                CompletableFuture<Void> isSent = new CompletableFuture<>();
                loop.execute(() -> {
                    isPaused.complete(null);
                    isSent.join();
                });
                try {
                    isPaused.join();
                    for (int i = 0; i < backlog; i++) {
                        leader.getOutputStream().write(frame(Frame.TELL, new byte[1 << 10]));
                    }
                    follower.getOutputStream().write(frame(Frame.TELL, new byte[1]));
                } finally {
                    isSent.complete(null);
                }

                List<String> told = new ArrayList<>();
                while (told.size() <= backlog) {
                    told.add(events.next());
                }
                assertThat(told).containsOnlyOnce("told by n3").endsWith("told by n2");
            }
        }
    }

    /** Connects to the first node and completes the handshake. */
    private Socket call(Hello hello) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(0));
        socket.getOutputStream().write(frame(Frame.HELLO, hello.encode()));
        assertThat(nextKind(socket)).isEqualTo(Frame.WELCOME);
        return socket;
    }

    /** Accepts the first node's next connection and completes the handshake. */
    private static Socket welcome(ServerSocket server) throws IOException {
        server.setSoTimeout(30_000);
        Socket socket = server.accept();
        assertThat(nextKind(socket)).isEqualTo(Frame.HELLO);
        socket.getOutputStream().write(frame(Frame.WELCOME, FeatureGate.welcome()));
        return socket;
    }

    /** Reads up to the next request of this type, and returns a reply to it. */
    private static byte[] replyTo(Socket socket, PeerMessage type, byte[] body) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        for (int probes = 0; probes < 30; probes++) {
            ByteBuffer request = ByteBuffer.wrap(in.readNBytes(in.readInt()));
            if (request.get(1) == type.code()) {
                return ByteBuffer.wrap(frame(Frame.REPLY, type, body))
                        .putLong(6, request.getLong(2))
                        .array();
            }
        }
        throw new AssertionError("only probes arrive: expected=" + type);
    }

    private static byte[] frame(int kind, byte[] body) {
        return frame(kind, MESSAGE, body);
    }

    private static byte[] frame(int kind, PeerMessage type, byte[] body) {
        return ByteBuffer.allocate(14 + body.length)
                .putInt(10 + body.length)
                .put((byte) kind)
                .put((byte) type.code())
                .putLong(0)
                .put(body)
                .array();
    }

    private static int nextKind(Socket socket) throws IOException {
        return nextFrame(socket)[0];
    }

    /** The next frame that is not a probe. */
    private static byte[] nextFrame(Socket socket) throws IOException {
        socket.setSoTimeout(30_000);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] frame;
        do {
            frame = in.readNBytes(in.readInt());
        } while (frame[0] == Frame.ASK);
        return frame;
    }

    private PeerSockets start(String node, int port, String other, int otherPort, Events events) throws IOException {
        PeerSockets started = make(node, "same", port, other, otherPort);
        started.start(events);
        return started;
    }

    /** Starts the first node, whose requests do not time out during a test. */
    private PeerSockets startWithLongTimeout(Events events) throws IOException {
        Map<String, InetSocketAddress> others = Map.of("n2", address(1));
        EventLoopGroup loop = SocketTransport.INSTANCE.eventLoops(1, "n1");
        PeerSockets started = new PeerSockets("g", "n1", "same", address(0), others, Duration.ofHours(1), null, loop);
        started.start(events);
        return started;
    }

    private PeerSockets make(String node, String membersDigest, int port, String other, int otherPort) {
        return new PeerSockets(
                "g",
                node,
                membersDigest,
                address(port),
                Map.of(other, address(otherPort)),
                ANSWER,
                null,
                SocketTransport.INSTANCE.eventLoops(1, node));
    }

    private InetSocketAddress address(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(port));
    }

    /** What a node's network tells it; it answers what it is asked. */
    private static final class Events implements PeerReceiver {

        private final BlockingQueue<String> all = new LinkedBlockingQueue<>();
        /** Replaces the immediate reply. */
        private volatile @Nullable CompletableFuture<byte[]> answer;

        private volatile byte[] told = {};

        private String next() throws InterruptedException {
            return String.valueOf(all.poll(10, TimeUnit.SECONDS));
        }

        @Override
        public CompletableFuture<byte[]> onAsk(String from, PeerMessage message, byte[] body) {
            CompletableFuture<byte[]> later = answer;
            return later != null && message != PeerMessage.PROGRESS ? later : CompletableFuture.completedFuture(body);
        }

        @Override
        public void onTell(String from, PeerMessage message, byte[] body) {
            told = body;
            all.add("told by " + from);
        }

        @Override
        public void onLinkUp(String node) {
            all.add("up " + node);
        }

        @Override
        public void onLinkDown(String node) {
            all.add("down " + node);
        }

        @Override
        public void onGone(String node) {
            all.add("gone " + node);
        }
    }
}
