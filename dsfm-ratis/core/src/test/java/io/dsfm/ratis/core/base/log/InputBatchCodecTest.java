package io.dsfm.ratis.core.base.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.statemachine.Digest64;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Entries are read as they were written; whatever else comes is refused, in one way. */
final class InputBatchCodecTest {

    private static final int SEEDS = 300;
    private static final long INDEX = 77;

    @Test
    void everyBatchIsReadAsItWasWritten() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Random random = new Random(seed);
            byte[] payload = new byte[200];
            random.nextBytes(payload);
            List<Input> inputs = randomInputs(random);
            long timestampNanos = random.nextLong();

            InputBatch batch = InputBatchCodec.decode(3, INDEX, encode(timestampNanos, inputs, payload));

            assertThat(batch.term()).isEqualTo(3);
            assertThat(batch.index()).isEqualTo(INDEX);
            assertThat(batch.timestampNanos()).as("seed %s", seed).isEqualTo(timestampNanos);
            assertThat(batch.inputs()).as("seed %s", seed).hasSameSizeAs(inputs);
            for (int i = 0; i < inputs.size(); i++) {
                assertThat(detached(batch.inputs().get(i), batch.bytes()))
                        .as("seed %s", seed)
                        .isEqualTo(detached(inputs.get(i), payload));
            }
        }
    }

    @Test
    void theFormatDoesNotChangeSilently() {
        List<Input> inputs = List.of(
                new Input.Submit(1, 2, 3, 4, true, 0, 2, ReleaseLevel.LOCAL, Owner.NONE, null, ""),
                new Input.OpenSession(5, 6),
                new Input.KeepAlive(7, 8, Owner.NONE),
                new Input.FireTimers(9),
                new Input.ChangeSettings(new Settings(10, 11, 12, 13, 14)),
                new Input.Checkpoint(15, 16),
                new Input.CloseSession(18, 19, Owner.NONE),
                new Input.Running(20),
                new Input.Activate(21, 22));

        byte[] bytes = encode(17, inputs, new byte[] {0x55, 0x66});

        assertThat(java.util.HexFormat.of().formatHex(bytes))
                .isEqualTo("01" + "0000000000000011" + "00000009"
                        + "01" + "0000000000000001" + "0000000000000002" + "0000000000000003" + "0000000000000004"
                        + "01" + "00000002" + "5566"
                        + "02" + "0000000000000005" + "0000000000000006"
                        + "03" + "0000000000000007" + "0000000000000008"
                        + "04" + "00000009"
                        + "05" + "000000000000000a" + "0000000b" + "0000000c" + "0000000d" + "0000000e"
                        + "06" + "000000000000000f" + "0000000000000010"
                        // to versions that do not know it, a word of a session that there is not
                        + "03" + "0000000000000012" + "ffffffffffffffed"
                        + "03" + "0000000000000000" + "0000000000000014"
                        // versions that do not know it stop here
                        + "28" + "00000015" + "00000016");
        assertThat(InputBatchCodec.decode(1, INDEX, bytes).inputs()).endsWith(inputs.get(7), inputs.get(8));
    }

    @Test
    void aSenderStandsBeforeItsInputAndNobodyTakesNoRoom() {
        Owner owner = new Owner(0x1122, 0x3344);
        List<Input> inputs = List.of(
                new Input.Submit(1, 2, 3, 4, false, 0, 1, ReleaseLevel.LOCAL, owner, null, ""),
                new Input.OpenSession(5, 6, owner),
                new Input.KeepAlive(7, 8, Owner.NONE),
                new Input.CloseSession(9, 10, owner));

        byte[] bytes = encode(17, inputs, new byte[] {0x55});

        String sender = "07" + "0000000000001122" + "0000000000003344";
        assertThat(java.util.HexFormat.of().formatHex(bytes))
                .isEqualTo("01" + "0000000000000011" + "00000004"
                        + sender + "01" + "0000000000000001" + "0000000000000002" + "0000000000000003"
                        + "0000000000000004" + "00" + "00000001" + "55"
                        + sender + "02" + "0000000000000005" + "0000000000000006"
                        + "03" + "0000000000000007" + "0000000000000008"
                        + sender + "03" + "0000000000000009" + "fffffffffffffff6");
        assertThat(InputBatchCodec.decode(1, INDEX, bytes).inputs())
                .extracting(Input::owner)
                .containsExactly(owner, owner, Owner.NONE, owner);
    }

    @Test
    void compactKeyLimitsHaveTheirOwnKind() {
        byte[] bytes = encode(
                17, List.of(new Input.ChangeKeyLimits(new KeyLimits(5, 6, 8, 7, KeyFormat.COMPACT))), new byte[0]);

        assertThat(java.util.HexFormat.of().formatHex(bytes, InputBatchCodec.HEADER_BYTES, bytes.length))
                .isEqualTo("0b" + "0000000000000005" + "0000000000000006" + "0000000000000008" + "0000000000000007");
    }

    @Test
    void anIdempotencyKeyStandsBeforeTheSender() {
        RequestKey key = RequestKey.of("alice", "k");
        Input limits = new Input.ChangeKeyLimits(new KeyLimits(5, 6, 7));
        Input keyed = new Input.Submit(1, 2, 3, 4, false, 0, 1, ReleaseLevel.LOCAL, new Owner(8, 9), key, "");

        byte[] bytes = encode(17, List.of(limits, keyed), new byte[] {0x55});

        assertThat(java.util.HexFormat.of().formatHex(bytes))
                .isEqualTo("01" + "0000000000000011" + "00000002"
                        + "09" + "0000000000000005" + "0000000000000006" + "0000000000000007"
                        + "08" + "1be440eb34bf6a96c80d565b227ea3ba"
                        + "07" + "0000000000000008" + "0000000000000009"
                        + "01" + "0000000000000001" + "0000000000000002" + "0000000000000003" + "0000000000000004"
                        + "00" + "00000001" + "55");
        List<Input> decoded = InputBatchCodec.decode(1, INDEX, bytes).inputs();
        assertThat(decoded.get(0)).isEqualTo(limits);
        assertThat(((Input.Submit) decoded.get(1)).key()).isEqualTo(key);
    }

    @Test
    void aKeysTextStandsBetweenTheCallerAndTheHashAndAppliesToOneInput() {
        byte[] bytes =
                encode(17, List.of(withKeyText("k1"), withKeyText(""), withKeyText("~".repeat(255))), new byte[0]);

        assertThat(java.util.HexFormat.of().formatHex(bytes, InputBatchCodec.HEADER_BYTES, bytes.length))
                .startsWith(
                        "0c" + "0001" + "61" + "11" + "02" + "6b31" + "08" + "0000000000000005" + "0000000000000006");
        assertThat(InputBatchCodec.decode(1, INDEX, bytes).inputs())
                .extracting(input -> ((Input.Submit) input).keyText())
                .containsExactly("k1", "", "~".repeat(255));
    }

    @Test
    void aKeysTextThatIsMalformedOrHasNoHashIsRefused() {
        int lengthAt = InputBatchCodec.HEADER_BYTES + 5; // after the caller and the kind
        for (int length : new int[] {0, 1, 255}) {
            byte[] bytes = encode(17, List.of(withKeyText("k1")), new byte[0]);
            bytes[lengthAt] = (byte) length;

            assertThatThrownBy(() -> InputBatchCodec.decode(1, INDEX, bytes))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("a key's text");
        }
    }

    private static Input withKeyText(String text) {
        return new Input.Submit(
                1, 2, 3, 4, false, 0, 0, ReleaseLevel.LOCAL, Owner.NONE, new RequestKey(5, 6), "a", text);
    }

    @Test
    void limitsNameTheirFeatureLevelUnlessVersion1MustReadThem() {
        KeyLimits limits = new KeyLimits(5, 0x7d0, 8, 7, KeyFormat.COMPACT_WITH_TEXT);
        String sizes = "0000000000000008" + "0000000000000007";

        assertEncoding(
                new Input.ChangeKeyLimits(limits, false),
                "13" + "00000006" + "0000000000000005" + "00000000000007d0" + sizes);
        assertEncoding(new Input.ChangeKeyLimits(limits, true), "0b" + "0000000000000005" + "00000000000007d1" + sizes);
        assertThat(new KeyLimits(5, 1_002, 8, 7, KeyFormat.COMPACT).recordingText())
                .isEqualTo(limits);
    }

    @Test
    void limitsOfVersion1KeepTheirBytesDigestAndExpiry() {
        for (long stored = 1; stored <= 2_002; stored++) {
            for (long least : new long[] {1, stored}) {
                KeyLimits limits = LegacyKeyLimits.decodeCompact(least, stored, 8, 7);

                assertThat(limits.recordsText()).isEqualTo(stored % 1_000 == 1);
                assertThat(LegacyKeyLimits.encode(limits)).containsExactly(least, stored, 8, 7);
                assertThat(LegacyKeyLimits.expiryNanos(limits)).isEqualTo(stored);
                assertThat(LegacyKeyLimits.digest(limits))
                        .isEqualTo(LongStream.of(stored, 8, 7).reduce(Digest64.mix(least), Digest64::append));
            }
        }
    }

    @Test
    void aDecisionAboutACallNamesIt() {
        assertEncoding(
                Input.Decision.of(new Skips.Skip(1, 2, 3, 4, SkipKind.FAIL)),
                "1206" + "0000000000000004" + "0000000000000000" + "0000000000000001" + "0000000000000002"
                        + "0000000000000003");
    }

    private static void assertEncoding(Input input, String hex) {
        byte[] bytes = encode(17, List.of(input), new byte[0]);
        assertThat(java.util.HexFormat.of().formatHex(bytes, InputBatchCodec.HEADER_BYTES, bytes.length))
                .isEqualTo(hex);
        assertThat(InputBatchCodec.decode(1, 1, bytes).inputs()).containsExactly(input);
    }

    @Test
    void aSenderOfWhatOnlyLeadersWriteIsRefused() {
        byte[] bytes = encode(1, List.of(new Input.OpenSession(5, 6, new Owner(1, 2))), new byte[0]);
        bytes[bytes.length - 17] = 4;

        assertThatThrownBy(() -> InputBatchCodec.decode(1, INDEX, bytes))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("an owner before an input of kind 4");
    }

    @Test
    void cutAnywhereIsRefused() {
        byte[] bytes = busyEntry();
        for (int length = 0; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            assertThatThrownBy(() -> InputBatchCodec.decode(1, INDEX, cut))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("index=" + INDEX);
        }
    }

    @Test
    void withMoreThanItsInputsIsRefused() {
        byte[] bytes = busyEntry();

        assertThatThrownBy(() -> InputBatchCodec.decode(1, INDEX, Arrays.copyOf(bytes, bytes.length + 1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("trailing bytes after the last input");
    }

    @Test
    void withSettingsThatCannotBeIsRefusedWithItsIndex() {
        byte[] bytes = encode(1, List.of(new Input.ChangeSettings(Settings.INITIAL)), new byte[0]);
        ByteBuffer.wrap(bytes).putInt(bytes.length - 4, 0);

        assertThatThrownBy(() -> InputBatchCodec.decode(1, INDEX, bytes))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("index=" + INDEX)
                .hasMessageContaining("digestInterval=0");
    }

    @Test
    void withMoreInputsThanBytesIsRefusedBeforeRoomIsMadeForThem() {
        byte[] bytes = encode(1, List.of(new Input.FireTimers(1), new Input.FireTimers(1)), new byte[0]);
        ByteBuffer.wrap(bytes).putInt(9, 3);

        assertThatThrownBy(() -> InputBatchCodec.decode(1, INDEX, bytes))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("invalid input count 3");
    }

    @Test
    void withAnyBitFlippedIsABatchOrRefused() {
        byte[] bytes = busyEntry();
        for (int bit = 0; bit < bytes.length * 8; bit++) {
            byte[] flipped = bytes.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            decodeOrRefuse(flipped);
        }
    }

    @Test
    void garbageIsABatchOrRefused() {
        for (long seed = 1; seed <= 20_000; seed++) {
            Random random = new Random(seed);
            byte[] bytes = new byte[random.nextInt(100)];
            random.nextBytes(bytes);
            if (bytes.length > 13) {
                bytes[0] = 1;
                bytes[9] = 0;
                bytes[10] = 0;
                bytes[11] = 0;
                bytes[12] &= 3;
                bytes[13] = (byte) random.nextInt(9);
            }
            decodeOrRefuse(bytes);
        }
    }

    private static void decodeOrRefuse(byte[] bytes) {
        try {
            InputBatch batch = InputBatchCodec.decode(1, INDEX, bytes);
            for (Input input : batch.inputs()) {
                if (input instanceof Input.Submit submit) {
                    assertThat(submit.offset()).isNotNegative();
                    assertThat(submit.length()).isBetween(0, bytes.length - submit.offset());
                }
            }
        } catch (IllegalArgumentException e) {
            assertThat(e).hasMessageContaining("index=" + INDEX);
        }
    }

    private static byte[] busyEntry() {
        List<Input> inputs = List.of(
                new Input.Submit(1, 2, 3, 4, false, 0, 5, ReleaseLevel.LOCAL, Owner.NONE, null, ""),
                new Input.OpenSession(5, 6, new Owner(1, 2)),
                new Input.ChangeSettings(Settings.INITIAL),
                new Input.KeepAlive(7, 8, Owner.NONE),
                new Input.Checkpoint(15, 16),
                new Input.FireTimers(9),
                new Input.Submit(1, 2, 4, 4, true, 0, 0, ReleaseLevel.LOCAL, Owner.NONE, null, ""));
        return encode(17, inputs, new byte[5]);
    }

    private static byte[] encode(long timestampNanos, List<Input> inputs, byte[] payload) {
        int size = InputBatchCodec.HEADER_BYTES
                + inputs.stream().mapToInt(InputBatchCodec::sizeBytes).sum();
        ByteBuffer out = ByteBuffer.allocate(size);
        InputBatchCodec.writeHeader(out, timestampNanos, inputs.size());
        for (Input input : inputs) {
            ByteBuffer bytes = input instanceof Input.Submit submit
                    ? ByteBuffer.wrap(payload, submit.offset(), submit.length())
                    : ByteBuffer.allocate(0);
            InputBatchCodec.write(out, input);
            out.put(bytes);
        }
        assertThat(out.remaining()).isZero();
        return out.array();
    }

    /** With the bytes in place of where they are. */
    private static Object detached(Input input, byte[] bytes) {
        if (input instanceof Input.Submit submit) {
            byte[] own = Arrays.copyOfRange(bytes, submit.offset(), submit.offset() + submit.length());
            return List.of(
                    submit.clientId(),
                    submit.sessionId(),
                    submit.requestNumber(),
                    submit.acknowledgedThrough(),
                    submit.skip(),
                    submit.owner(),
                    ByteBuffer.wrap(own));
        }
        return input;
    }

    private static Owner owner(Random random) {
        return random.nextBoolean() ? Owner.NONE : new Owner(random.nextLong(), random.nextLong());
    }

    private static List<Input> randomInputs(Random random) {
        List<Input> inputs = new ArrayList<>();
        for (int i = random.nextInt(20); i > 0; i--) {
            int offset = random.nextInt(100);
            inputs.add(
                    switch (random.nextInt(6)) {
                        case 0 -> new Input.OpenSession(random.nextLong(), random.nextLong(), owner(random));
                        case 1 ->
                            random.nextBoolean()
                                    ? new Input.KeepAlive(random.nextLong(), random.nextLong() >>> 1, owner(random))
                                    : new Input.CloseSession(
                                            random.nextLong(), 1 + (random.nextLong() >>> 2), owner(random));
                        case 2 -> new Input.FireTimers(random.nextInt());
                        case 3 -> new Input.Checkpoint(random.nextLong() >>> 1, random.nextLong());
                        case 4 ->
                            new Input.ChangeSettings(
                                    new Settings(1 + (random.nextLong() >>> 1 >>> 1), 1, 2, Integer.MAX_VALUE, 3));
                        default ->
                            new Input.Submit(
                                    random.nextLong(),
                                    random.nextLong(),
                                    random.nextLong(),
                                    random.nextLong(),
                                    random.nextBoolean(),
                                    offset,
                                    random.nextInt(100),
                                    ReleaseLevel.LOCAL,
                                    owner(random),
                                    null,
                                    "");
                    });
        }
        return inputs;
    }

    @Test
    void aCallerStandsFirstAndAppliesToOneInput() {
        Input named = new Input.Submit(1, 2, 3, 4, false, 0, 0, ReleaseLevel.LOCAL, new Owner(8, 9), null, "zoë");
        byte[] bytes = encode(
                17,
                List.of(named, new Input.Submit(1, 2, 4, 0, false, 0, 0, ReleaseLevel.LOCAL, Owner.NONE, null, "")),
                new byte[0]);

        assertThat(java.util.HexFormat.of().formatHex(bytes))
                .startsWith("01" + "0000000000000011" + "00000002" + "0c" + "0004" + "7a6fc3ab" + "07");
        assertThat(InputBatchCodec.decode(1, INDEX, bytes).inputs())
                .extracting(input -> ((Input.Submit) input).caller())
                .containsExactly("zoë", "");
    }
}
