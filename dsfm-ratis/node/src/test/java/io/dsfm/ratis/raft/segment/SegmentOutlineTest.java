package io.dsfm.ratis.raft.segment;

import static io.dsfm.ratis.raft.segment.Records.HEADER;
import static io.dsfm.ratis.raft.segment.Records.join;
import static io.dsfm.ratis.raft.segment.Records.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SegmentOutlineTest {

    @TempDir
    private Path directory;

    @Test
    void damageNeverYieldsAWrongOutline() throws IOException {
        byte[][] records = {record(7, new byte[3]), record(8, new byte[4_200]), record(9, new byte[40])};
        List<Integer> sizes =
                Arrays.stream(records).map(record -> record.length).toList();
        byte[] intact = join(HEADER, join(records));
        SegmentName name = write(7, 9, intact);
        assertThat(Objects.requireNonNull(SegmentOutline.tryRead(name)).recordBytes())
                .isEqualTo(sizes);

        try (RandomAccessFile file = new RandomAccessFile(name.path().toFile(), "rw")) {
            for (int bit = 0; bit < intact.length * Byte.SIZE; bit++) {
                int position = bit / Byte.SIZE;
                file.seek(position);
                file.write(intact[position] ^ 1 << bit % Byte.SIZE);

                SegmentOutline outline = SegmentOutline.tryRead(name);

                if (outline != null) {
                    assertThat(outline.term()).as("bit %s", bit).isEqualTo(1);
                    assertThat(outline.recordBytes()).as("bit %s", bit).isEqualTo(sizes);
                }
                file.seek(position);
                file.write(intact[position]);
            }
        }
        assertThat(SegmentOutline.tryRead(write(7, 9, Arrays.copyOf(intact, intact.length - 1))))
                .isNull();
    }

    @Test
    void anEntryWithoutInputsNeedsAFullRead() throws IOException {
        assertThat(SegmentOutline.tryRead(write(7, 8, join(HEADER, record(7, new byte[1]), record(8)))))
                .isNull();
    }

    @Test
    void aVersionMarkerOrADecisionNeedsAFullRead() throws IOException {
        List<Input> special = List.of(
                new Input.Running(2),
                new Input.Activate(1, 2),
                new Input.Activate(1, 2, 99),
                new Input.Decision(DecisionKind.UPHOLD, 0, 0));
        assertThat(outlineWith(new Input.Checkpoint(1, 1))).isNotNull();
        for (Input input : special) {
            assertThat(outlineWith(input)).as("%s", input).isNull();
        }
    }

    @Test
    void noFlippedBitHidesAnActivationOrADecision() throws IOException {
        for (Input input : List.of(new Input.Activate(1, 2, 99), new Input.Decision(DecisionKind.UPHOLD, 0, 0))) {
            byte[] intact = segmentWith(input);
            for (int bit = 0; bit < intact.length * Byte.SIZE; bit++) {
                byte[] damaged = intact.clone();
                damaged[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);

                assertThat(SegmentOutline.tryRead(write(7, 8, damaged)))
                        .as("%s, bit %s", input, bit)
                        .isNull();
            }
        }
    }

    private @Nullable SegmentOutline outlineWith(Input input) throws IOException {
        return SegmentOutline.tryRead(write(7, 8, segmentWith(input)));
    }

    private static byte[] segmentWith(Input input) {
        ByteBuffer entry = ByteBuffer.allocate(InputBatchCodec.HEADER_BYTES + InputBatchCodec.sizeBytes(input));
        InputBatchCodec.writeHeader(entry, 0, 1);
        InputBatchCodec.write(entry, input);
        return join(HEADER, record(7, new byte[1]), record(8, entry.array()));
    }

    @Test
    void theEndOfTheLogAndWhateverFollowsTheSnapshotAreVerified() throws IOException {
        for (int first = 10; first <= 40; first += 10) {
            Path file = write(first, first + 9, HEADER).path();
            try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
                sparse.setLength(32 << 20);
            }
        }

        assertThat(SegmentOutline.skimmableThrough(directory, 49)).isEqualTo(29);
        assertThat(SegmentOutline.skimmableThrough(directory, 28)).isEqualTo(19);
        assertThat(SegmentOutline.skimmableThrough(directory, 18)).isEqualTo(-1);
    }

    private SegmentName write(long firstIndex, long endIndex, byte[] bytes) throws IOException {
        SegmentName name = SegmentName.open(directory, firstIndex).endingAt(endIndex);
        Files.write(name.path(), bytes);
        return name;
    }
}
