package io.dsfm.ratis.core.base.key;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log with chunks of four bytes, which a storage destroys as soon as they are freed. */
final class ByteLogTest {

    private int freedChunks;

    private final ByteLog log = new ByteLog(new KeyStorage() {
        @Override
        public int chunkBytes() {
            return 4;
        }

        @Override
        public Chunk store(byte[] bytes) {
            byte[] stored = bytes.clone();
            return new Chunk() {
                @Override
                public void read(int offset, byte[] target, int at, int length) {
                    System.arraycopy(stored, offset, target, at, length);
                }

                @Override
                public void free() {
                    Arrays.fill(stored, (byte) '?');
                    freedChunks++;
                }
            };
        }
    });

    private void append(String text) {
        log.append(text.getBytes(UTF_8), 0, text.length());
    }

    private static String readFrom(long address, ByteLog source) {
        byte[] bytes = new byte[(int) (source.end() - address)];
        source.read(address, bytes, bytes.length);
        return new String(bytes, UTF_8);
    }

    @Test
    void addressesStayValidWhenWholeChunksAreFreed() {
        append("0123456789");
        log.freeBelow(7);

        assertThat(freedChunks).isEqualTo(1);
        assertThat(readFrom(7, log)).isEqualTo("789");
    }

    @ParameterizedTest
    @CsvSource({"0, abc", "2, 01abc", "4, 0123abc", "9, 012345678abc", "10, 0123456789abc"})
    void continuesAfterATruncation(long address, String expected) {
        append("0123456789");
        log.truncate(address);
        append("abc");

        assertThat(readFrom(0, log)).isEqualTo(expected);
    }

    @Test
    void nothingIsOverwrittenOrFreedUntilTheLastViewIsReleased() {
        append("0123456789");
        ByteLog view = log.view();
        log.view();

        log.truncate(9);
        append("abc");
        log.eraseBelow(8);
        log.onViewReleased();
        assertThat(readFrom(0, view)).isEqualTo("0123456789");
        assertThat(freedChunks).isZero();

        log.onViewReleased();
        assertThat(freedChunks).isEqualTo(2);
        assertThat(readFrom(8, log)).isEqualTo("8abc");
    }

    @Test
    void erasesBytesThatAreNotInAChunkYet() {
        append("012");
        log.eraseBelow(2);
        append("3");

        assertThat(readFrom(0, log)).isEqualTo("\0\0" + "23");
    }

    @Test
    void erasingKeysWaitsForViewsAndCoversBytesThatAreStoredLater() {
        List<byte[]> stored = new ArrayList<>();
        ByteLog log = new ByteLog(bytes -> {
            byte[] copy = bytes.clone();
            stored.add(copy);
            return new KeyStorage.Chunk() {
                @Override
                public void read(int offset, byte[] target, int at, int length) {
                    System.arraycopy(copy, offset, target, at, length);
                }

                @Override
                public void erase(int length) {
                    Arrays.fill(copy, 0, length, (byte) 0);
                }
            };
        });
        log.append("abc".getBytes(ISO_8859_1), 0, 3);
        log.eraseBelow(1);
        log.append(new byte[256 << 10], 0, 256 << 10);
        log.view();
        log.eraseBelow(2);
        assertThat(stored.get(0)).startsWith(0, 'b', 'c');
        log.onViewReleased();
        assertThat(stored.get(0)).startsWith(0, 0, 'c');
    }
}
