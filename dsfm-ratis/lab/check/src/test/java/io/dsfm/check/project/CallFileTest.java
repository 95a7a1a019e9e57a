package io.dsfm.check.project;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.statemachine.TextFormat;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CallFileTest {

    private static final String CLEAN = "put größe\nquery größe\nquery\n";

    /** Takes every line but "bad" as its bytes. */
    private static final TextFormat WORDS = new TextFormat() {
        @Override
        public byte[] parseInput(String text) {
            if (text.equals("bad")) {
                throw new IllegalArgumentException("not an input: text='bad'");
            }
            return text.getBytes(UTF_8);
        }

        @Override
        public byte[] parseQuery(String text) {
            return text.getBytes(UTF_8);
        }
    };

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "UTF-8, false",
        "UTF-8, true",
        "UTF-16LE, true",
        "UTF-16BE, true",
        "UTF-16LE, false",
        "windows-1252, false"
    })
    void readsAFileAsPeopleSaveIt(String encoding, boolean hasMark) throws Exception {
        String saved = (hasMark ? "\ufeff" : "") + "# set up\r\n\r\n" + CLEAN.replace("\n", " \r\n\t\r\n");

        CallFile calls = read(saved.getBytes(Charset.forName(encoding)));

        assertThat(Stream.generate(() -> calls.next(0)).limit(4))
                .map(call -> call.isQuery() + " " + new String(call.bytes(), UTF_8))
                .containsExactly("false put größe", "true größe", "true ", "false put größe");
    }

    @Test
    void namesTheLineThatItCannotParse() {
        assertThatThrownBy(() -> read("put a\n\nbad\n".getBytes(UTF_8))).hasMessageContaining("line 3: not an input");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n# nothing\n", "query a\n"})
    void refusesAFileWithoutAnInput(String text) {
        assertThatThrownBy(() -> read(text.getBytes(UTF_8))).hasMessageContaining("has no input");
    }

    private CallFile read(byte[] content) throws Exception {
        return CallFile.read(Files.write(directory.resolve("calls.txt"), content), WORDS, false);
    }
}
