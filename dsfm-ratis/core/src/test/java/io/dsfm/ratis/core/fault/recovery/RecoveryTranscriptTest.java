package io.dsfm.ratis.core.fault.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each {@link Transcript}. After an intended change, {@code -Ddsfm.rewrite=true} updates the files for review. */
final class RecoveryTranscriptTest {
    static List<Path> transcripts() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/test/transcripts"))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("transcripts")
    void theEventsLeadToTheseActions(Path file) throws IOException {
        List<String> expected = Files.readAllLines(file);

        List<String> actual = new Transcript().run(expected);

        if (Boolean.getBoolean("dsfm.rewrite")) {
            Files.write(file, actual);
        }
        assertThat(String.join("\n", actual)).isEqualTo(String.join("\n", expected));
    }

    @Test
    void aResultThatDoesNotFitThePhaseIsRejected() {
        List<String> events = List.of("flags +NEEDS_REPLAY", "tick", "Restore: offered n2 0");

        assertThatThrownBy(() -> new Transcript().run(events))
                .hasMessageContaining("cannot go from RESTORING to SEARCHING");
    }
}
