package io.dsfm.demo.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.demo.remote.Frame.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class FrameTest {

    private static final List<Frame> FRAMES = List.of(
            new Frame(Kind.RESUME, 7, new byte[] {0, 0, 0, 1}),
            new Frame(Kind.SUBMIT, Long.MAX_VALUE, "input".getBytes(StandardCharsets.UTF_8)),
            new Frame(Kind.RESUMED, 0),
            new Frame(Kind.RELEASED, 1, new byte[300]),
            new Frame(Kind.SETTLED, 2, new byte[] {-1}),
            new Frame(Kind.FAILED, -1));

    @Test
    void areReadAsTheyWereWritten() throws IOException {
        InputStream in = new ByteArrayInputStream(bytes(FRAMES));

        for (Frame frame : FRAMES) {
            assertThat(Frame.read(in)).usingRecursiveComparison().isEqualTo(frame);
        }
        assertThat(Frame.read(in)).isNull();
    }

    @Test
    void thoseBeforeACutAreReadAndTheOneThatIsCutIsNot() throws IOException {
        byte[] all = bytes(FRAMES);
        for (int length = 0; length <= all.length; length++) {
            InputStream in = new ByteArrayInputStream(Arrays.copyOf(all, length));
            int end = 0;
            for (Frame frame : FRAMES) {
                end += frame.encode().length;
                if (end <= length) {
                    assertThat(Frame.read(in)).as("cut at %d", length).isNotNull();
                }
            }
            assertThat(Frame.read(in)).as("cut at %d", length).isNull();
        }
    }

    @Test
    void whatElseIsPrintedAmongThemIsRefused() {
        byte[] words = "OpenJDK 64-Bit Server VM warning: ...".getBytes(StandardCharsets.UTF_8);
        InputStream in = new ByteArrayInputStream(words);
        byte[] unknownKind = new Frame(Kind.RESUMED, 0).encode();
        unknownKind[Frame.LENGTH_BYTES] = 99;
        InputStream other = new ByteArrayInputStream(unknownKind);

        assertThatThrownBy(() -> Frame.read(in))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("not a frame");
        assertThatThrownBy(() -> Frame.read(other))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("kind=99");
    }

    @Test
    void comeInTheOrderInWhichTheyWerePublishedThroughAPipeThatIsSmallerThanThey() throws IOException {
        PipedOutputStream out = new PipedOutputStream();
        InputStream in = new PipedInputStream(out, 100);
        try (FramePublisher publisher = new FramePublisher(out, "test")) {
            for (int i = 0; i < 1_000; i++) {
                publisher.publish(new Frame(Kind.SUBMIT, i, new byte[i]));
            }
            for (int i = 0; i < 1_000; i++) {
                assertThat(Frame.read(in)).usingRecursiveComparison().isEqualTo(new Frame(Kind.SUBMIT, i, new byte[i]));
            }
        }
    }

    private static byte[] bytes(List<Frame> frames) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        frames.forEach(frame -> bytes.writeBytes(frame.encode()));
        return bytes.toByteArray();
    }
}
