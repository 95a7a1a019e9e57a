package io.dsfm.service.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import io.dsfm.statemachine.internal.ShardHash;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The hash gives the documented vectors, and finds the key that Protobuf's own parser finds. */
final class ShardHashTest {

    /** So many that a wrong key never has the right shard. */
    private static final int MANY = Integer.MAX_VALUE;

    private static final Pattern VECTOR =
            Pattern.compile("(?m)^\\| `(.+)` \\| `\\p{XDigit}{8}` \\| (\\d+) \\| (\\d+) \\| (\\d+) \\| (\\d+) \\|$");

    /** The page's vectors were computed with its Python function. */
    @Test
    void givesTheVectorsOfTheManual() throws Exception {
        String page = Files.readString(Path.of("../../docs/reference/service-formats.md"));
        List<MatchResult> vectors = VECTOR.matcher(page).results().toList();
        int[] counts = {2, 3, 8, 100};

        assertThat(vectors).hasSize(10);
        for (MatchResult vector : vectors) {
            String key = vector.group(1);
            for (int i = 0; i < counts.length; i++) {
                int shard = key.startsWith("\"")
                        ? ShardHash.ofBytes(key.replace("\"", "").getBytes(UTF_8), counts[i])
                        : ShardHash.ofInteger(Long.parseLong(key), counts[i]);
                assertThat(shard).as(vector.group()).isEqualTo(Integer.parseInt(vector.group(i + 2)));
            }
        }
    }

    @Test
    void equalValuesOfAllTypesHaveOneShard() throws Exception {
        for (long key : new long[] {0, 1, -1, 300, Integer.MIN_VALUE, 0xffffffffL, Long.MIN_VALUE, Long.MAX_VALUE}) {
            int expected = ShardHash.ofInteger(key, MANY);
            for (FieldDescriptorProto.Type type : List.of(
                    FieldDescriptorProto.Type.TYPE_INT64,
                    FieldDescriptorProto.Type.TYPE_UINT64,
                    FieldDescriptorProto.Type.TYPE_SINT64,
                    FieldDescriptorProto.Type.TYPE_FIXED64,
                    FieldDescriptorProto.Type.TYPE_SFIXED64)) {
                assertThat(shardOf(type, key)).as("%s %s", type, key).isEqualTo(expected);
            }
            List<FieldDescriptorProto.Type> narrow = key == (int) key
                    ? List.of(
                            FieldDescriptorProto.Type.TYPE_INT32,
                            FieldDescriptorProto.Type.TYPE_SINT32,
                            FieldDescriptorProto.Type.TYPE_SFIXED32)
                    : key == 0xffffffffL
                            ? List.of(FieldDescriptorProto.Type.TYPE_UINT32, FieldDescriptorProto.Type.TYPE_FIXED32)
                            : List.of();
            for (FieldDescriptorProto.Type type : narrow) {
                assertThat(shardOf(type, (int) key)).as("%s %s", type, key).isEqualTo(expected);
            }
        }
        for (String key : List.of("", "Zürich", "x".repeat(200))) {
            int expected = ShardHash.ofBytes(key.getBytes(UTF_8), MANY);
            assertThat(shardOf(FieldDescriptorProto.Type.TYPE_STRING, key)).isEqualTo(expected);
            assertThat(shardOf(FieldDescriptorProto.Type.TYPE_BYTES, ByteString.copyFromUtf8(key)))
                    .isEqualTo(expected);
        }
    }

    @Test
    void theLastTopLevelValueCounts() {
        String first = "0801";
        String padded = "8800aa8000"; // field 1 is 42
        String inMessage = "12020805";
        String inGroup = "1b08061c";
        byte[] request = HexFormat.of().parseHex("ff" + first + padded + inMessage + inGroup);
        ByteBuffer buffer = ByteBuffer.wrap(request).position(1);

        assertThat(ShardHash.ofRequest(buffer, 1, FieldDescriptorProto.Type.TYPE_INT64_VALUE, MANY))
                .isEqualTo(ShardHash.ofInteger(42, MANY));
        assertThat(buffer.position()).isEqualTo(1);
    }

    @Test
    void anyBytesHaveAShard() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 5_000; i++) {
            byte[] request = new byte[random.nextInt(16)];
            random.nextBytes(request);
            int type = List.of(3, 6, 7, 9).get(i % 4);
            assertThat(ShardHash.ofRequest(request, 1, type, 3)).isBetween(0, 2);
        }
        assertThatThrownBy(() -> ShardHash.ofRequest(new byte[0], 1, FieldDescriptorProto.Type.TYPE_DOUBLE_VALUE, 3))
                .hasMessageContaining("fieldType=1");
    }

    @Test
    void spreadsKeysWithAPattern() {
        for (long stride : new long[] {1, 8, 1000, 1 << 20}) {
            int[] counts = new int[8];
            for (long i = 0; i < 8_000; i++) {
                counts[ShardHash.ofInteger(i * stride, counts.length)]++;
            }
            for (int count : counts) {
                assertThat(count).as("stride %s", stride).isBetween(850, 1150);
            }
        }
    }

    private static int shardOf(FieldDescriptorProto.Type type, Object key) throws Exception {
        FileDescriptorProto file = FileDescriptorProto.newBuilder()
                .setSyntax("proto3")
                .addMessageType(DescriptorProto.newBuilder()
                        .setName("Request")
                        .addField(FieldDescriptorProto.newBuilder()
                                .setName("key")
                                .setNumber(20)
                                .setType(type)))
                .build();
        Descriptor request = FileDescriptor.buildFrom(file, new FileDescriptor[0])
                .getMessageTypes()
                .get(0);
        byte[] bytes = DynamicMessage.newBuilder(request)
                .setField(request.findFieldByNumber(20), key)
                .build()
                .toByteArray();
        return ShardHash.ofRequest(bytes, 20, type.getNumber(), MANY);
    }
}
