package io.dsfm.ratis.network.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.dsfm.ratis.peer.Claim;
import io.dsfm.ratis.peer.ClientAddresses;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.FeatureRequirement;
import io.dsfm.ratis.peer.Introduction;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerReceiver;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class AcceptedPeerTest {

    /** Two empty addresses, the claim and the flag for idempotency keys. */
    private static final int LATEST_FIELDS_BYTES = 4 + 9 + 1;

    private FeatureRequirement requirement = FeatureRequirement.NONE;

    @Test
    void welcomesANodeWithTheSameMembers() {
        assertThat(answer(new Hello("g", "n2", "n1", "same"), "n1", "n2")).isEqualTo("welcome");
    }

    @Test
    void turnsAwayANodeWithOtherMembersAndSaysWhatToCompare() {
        assertThat(answer(new Hello("g", "n2", "n1", "other"), "n1", "n2"))
                .contains("member list mismatch", "group=g, nodes=n1 and n2", "'members' in both files");
    }

    @Test
    void turnsAwayANodeThatItsOwnListLacksInTheSameWords() {
        assertThat(answer(new Hello("g", "n2", "n1", "other"), "n1", "n3"))
                .isEqualTo(answer(new Hello("g", "n2", "n1", "other"), "n1", "n2"));
    }

    @Test
    void bothSidesUseTheSameWordsSoThatEachNodeSaysItOnce() {
        assertThat(answer(new Hello("g", "n2", "n1", "other"), "n1", "n2"))
                .isEqualTo(answer(new Hello("g", "n1", "n2", "other"), "n2", "n1"));
    }

    @Test
    void welcomesANodeThatDoesNotTellItsMembersYet() {
        assertThat(answer(new Hello("g", "n2", "n1", Hello.UNKNOWN), "n1", "n2"))
                .isEqualTo("welcome");
    }

    @Test
    void aHelloWithoutADigestIsOneOfANodeThatDoesNotTell() throws Exception {
        byte[] old = cut(new Hello("g", "n2", "n1", "").encode(), 2 + 2 + 4 + 8 + 1 + 4 + LATEST_FIELDS_BYTES);
        assertThat(Hello.decode(old)).isEqualTo(new Hello("g", "n2", "n1", Hello.UNKNOWN));
    }

    @Test
    void aHelloThatEndsWithTheDigestIsOneOfANodeThatDoesNotTellWhatItRuns() throws Exception {
        byte[] old = cut(new Hello("g", "n2", "n1", "same").encode(), 2 + 4 + 8 + 1 + 4 + LATEST_FIELDS_BYTES);
        assertThat(Hello.decode(old)).isEqualTo(new Hello("g", "n2", "n1", "same"));
        assertThat(answer(Hello.decode(old), "n1", "n2")).isEqualTo("welcome");
    }

    @Test
    void aHelloCarriesTheAddressesForClientsUnlessItIsOlder() throws Exception {
        Hello plain = new Hello("g", "n2", "n1", "same");
        ClientAddresses addresses = new ClientAddresses("n2:8000", "localhost:8102");
        Hello declaring = new Hello("g", "n2", "n1", "same", "", 0, 0, false, addresses, Claim.IMPLIED, 0, "");

        assertThat(Hello.decode(declaring.encode())).isEqualTo(declaring);
        assertThat(Hello.decode(cut(plain.encode(), LATEST_FIELDS_BYTES))).isEqualTo(plain);
    }

    @Test
    void aHelloThatEndsWithTheClaimIsOneOfANodeWithoutIdempotencyKeys() throws Exception {
        byte[] today = new Hello(
                        "g", "n2", "n1", "same", "kv", 1, 7, true, ClientAddresses.UNKNOWN, Claim.IMPLIED, 2, "")
                .encode();

        assertThat(Hello.decode(today).featureLevel()).isEqualTo(FeatureLevel.COMPACT_KEYS);
        assertThat(Hello.decode(cut(today, 1)).featureLevel()).isEqualTo(FeatureLevel.MEMBER_CHANGES);
    }

    /** Which speaks today's protocol too, and has more to say. */
    @Test
    void welcomesANodeOfTheNextRelease() throws Exception {
        Hello hello =
                new Hello("g", "n2", "n1", "same", "kv", 1, 7, true, ClientAddresses.UNKNOWN, Claim.IMPLIED, 2, "");
        byte[] today = hello.encode();
        byte[] next = Arrays.copyOf(today, today.length + 10);
        next[today.length - LATEST_FIELDS_BYTES - 1] = 2;

        assertThat(Hello.decode(next)).isEqualTo(hello);
        assertThat(answer(Hello.decode(next), "n1", "n2")).isEqualTo("welcome");
    }

    @Test
    void turnsAwayANodeThatDoesNotSpeakTodaysProtocolAnyMore() {
        byte[] later = new Hello("g", "n2", "n1", "same").encode();
        later[7] = 2;

        assertThatThrownBy(() -> Hello.decode(later)).hasMessageContaining("version=2, accepted: 44534650, version 1");
    }

    @Test
    void turnsAwayANodeThatRunsAnotherVersionOfTheApplicationAndSaysWhichHasWhich() {
        assertThat(answer(introduced("n2", "n1", "kv", 2, Introduction.NONE), "n1", "n2"))
                .contains(
                        "n1 has application kv with specification version 1",
                        "n2 has application kv with specification version 2")
                .isEqualTo(answer(introduced("n1", "n2", "kv", 1, 7), "n2", "n1", "kv", 2, Introduction.NONE));
        assertThat(answer(introduced("n2", "n1", "ledger", 1, 7), "n1", "n2")).contains("n2 has application ledger");
    }

    /** One of them is behind an entry at which the group has changed its version, or the other is before it. */
    @Test
    void welcomesANodeWithDataOfTheGroupWhicheverVersionItHasComeTo() {
        assertThat(answer(introduced("n2", "n1", "kv", 2, 7), "n1", "n2")).isEqualTo("welcome");
        assertThat(answer(introduced("n2", "n1", "kv", Introduction.ANY_VERSION, Introduction.NONE), "n1", "n2"))
                .as("a node without data that has several versions")
                .isEqualTo("welcome");
    }

    @Test
    void turnsAwayANodeWithDataOfAnotherGroupOfTheSameName() {
        assertThat(answer(introduced("n2", "n1", "kv", 1, 8), "n1", "n2"))
                .contains("group id mismatch", "n1 has group id 0000000000000007", "n2 has")
                .doesNotContain("empty");
        assertThat(answer(introduced("n2", "n1", "kv", 1, Introduction.NONE), "n1", "n2"))
                .as("a node without data has to ask")
                .isEqualTo("welcome");
    }

    @Test
    void turnsAwayANodeBelowTheRequiredFeatureLevel() {
        requirement = FeatureRequirement.LOST_HISTORY;

        assertThat(answer(helloAt(FeatureLevel.KEYS), "n1", "n2")).startsWith("feature level too low: node=n2");
        assertThat(answer(helloAt(FeatureLevel.REPLY_EXPIRY), "n1", "n2")).isEqualTo("welcome");
    }

    @Test
    void disconnectsANodeAtItsNextMessageOnceTheRequirementHasRisen() {
        EmbeddedChannel channel = connectOldNode(() -> fail("the request was processed"));
        requirement = FeatureRequirement.SKIP;

        requestVote(channel);

        assertThat(read(channel)).startsWith("feature level too low: node=n2");
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void withholdsTheReplyToARequestThatRaisesTheRequirement() {
        EmbeddedChannel channel = connectOldNode(() -> requirement = FeatureRequirement.LOST_HISTORY);

        requestVote(channel);

        assertThat(channel.outboundMessages()).isEmpty();
        assertThat(channel.isOpen()).isFalse();
    }

    private EmbeddedChannel connectOldNode(Runnable onAsked) {
        EmbeddedChannel channel = connect(helloAt(FeatureLevel.KEYS), "n1", "n2", Introduction.UNKNOWN, onAsked);
        assertThat(read(channel)).isEqualTo("welcome");
        return channel;
    }

    private static void requestVote(EmbeddedChannel channel) {
        int code = PeerMessage.REQUEST_VOTE.code();
        channel.writeInbound(Frame.encode(ByteBufAllocator.DEFAULT, Frame.ASK, code, 1, new byte[0]));
    }

    private static Hello helloAt(FeatureLevel level) {
        return new Hello(
                "g", "n2", "n1", "same", "kv", 1, 7, true, ClientAddresses.UNKNOWN, Claim.IMPLIED, level.number(), "");
    }

    private static byte[] cut(byte[] hello, int bytes) {
        return Arrays.copyOf(hello, hello.length - bytes);
    }

    private String answer(Hello hello, String self, String other) {
        return answer(hello, self, other, "kv", 1, 7);
    }

    private String answer(Hello hello, String self, String other, String application, int version, long identity) {
        Introduction own = new Introduction(application, () -> version, () -> identity);
        EmbeddedChannel channel = connect(hello, self, other, own, () -> {});
        try {
            return read(channel);
        } finally {
            channel.finishAndReleaseAll();
        }
    }

    private EmbeddedChannel connect(Hello hello, String self, String other, Introduction own, Runnable onAsked) {
        EmbeddedChannel channel = new EmbeddedChannel(
                new HelloDecoder(),
                new AcceptedPeer(
                        new HelloCheck("g", self, "same", () -> own, Set.of(other)),
                        new FeatureGate(() -> requirement, () -> 0),
                        new Silent(onAsked),
                        null,
                        new RateLimitedWarning(),
                        (ignored, connection) -> {}));
        channel.writeInbound(Frame.encode(ByteBufAllocator.DEFAULT, Frame.HELLO, 0, 0, hello.encode()));
        return channel;
    }

    private static String read(EmbeddedChannel channel) {
        ByteBuf frame = channel.readOutbound();
        try {
            frame.skipBytes(4);
            int kind = frame.readUnsignedByte();
            frame.skipBytes(9);
            String text = frame.toString(StandardCharsets.UTF_8);
            return kind == Frame.WELCOME ? "welcome" : text;
        } finally {
            frame.release();
        }
    }

    /** Gives an empty reply to every request. */
    private record Silent(Runnable onAsked) implements PeerReceiver {
        @Override
        public CompletableFuture<byte[]> onAsk(String from, PeerMessage message, byte[] body) {
            onAsked.run();
            return CompletableFuture.completedFuture(new byte[0]);
        }

        @Override
        public void onTell(String from, PeerMessage message, byte[] body) {}

        @Override
        public void onLinkUp(String node) {}

        @Override
        public void onGone(String node) {}

        @Override
        public void onLinkDown(String node) {}
    }

    private static Hello introduced(String from, String to, String application, int version, long id) {
        return new Hello(
                "g", from, to, "same", application, version, id, false, ClientAddresses.UNKNOWN, Claim.IMPLIED, 0, "");
    }
}
