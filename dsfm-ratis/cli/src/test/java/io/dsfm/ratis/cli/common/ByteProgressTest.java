package io.dsfm.ratis.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ByteProgressTest {

    private final StringWriter shown = new StringWriter();
    private final AtomicLong clock = new AtomicLong();
    private final ByteProgress progress = new ByteProgress(new PrintWriter(shown), "received", clock::get);

    @Test
    void isSilentAboutWhatIsOverSoon() {
        progress.add(5_000_000);
        passes(Duration.ofSeconds(4));
        progress.add(5_000_000);

        assertThat(shown.toString()).isEmpty();
    }

    @Test
    void tellsTheSumEveryFewSeconds() {
        progress.add(1_200_000_000);
        passes(Duration.ofSeconds(6));
        progress.add(34_000_000);
        progress.add(1_000_000);

        assertThat(shown.toString().lines()).containsExactly("1,234 MB received");
    }

    @Test
    void countsWhatIsReadOfAStream() throws IOException {
        InputStream counted = progress.of(new ByteArrayInputStream(new byte[3_000_000]));
        counted.read();
        counted.readNBytes(1_999_999);
        passes(Duration.ofSeconds(6));

        assertThat(counted.readAllBytes()).hasSize(1_000_000);
        assertThat(shown.toString().lines().limit(1)).containsExactly("2 MB received");
    }

    private void passes(Duration time) {
        clock.addAndGet(time.toNanos());
    }
}
