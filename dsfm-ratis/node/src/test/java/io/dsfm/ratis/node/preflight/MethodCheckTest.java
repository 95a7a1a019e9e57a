package io.dsfm.ratis.node.preflight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.config.ConfigException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which methods a permission may name, by docs/guides/callers.md. */
final class MethodCheckTest {

    @TempDir
    private Path directory;

    private MethodCheck start(String... named) {
        return new MethodCheck(Set.of(named), directory);
    }

    @Test
    void aMisspelledMethodIsAConfigurationError() {
        assertThatThrownBy(() -> start("Cancle").require(Set.of("Cancel", "Open")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("'Cancle' (did you mean 'Cancel'?)");
    }

    @Test
    void anyVersionOnTheNodeMakesANameKnown() {
        MethodCheck check = start("Cancel", "Refund");

        check.accept(Set.of("Cancel"));
        assertThat(check.pending()).endsWith("methods=[Refund]");

        check.accept(Set.of("Refund"));
        assertThat(check.pending()).isNull();
    }

    @Test
    void aRestartKeepsTheAcceptedNamesAndNoOthers() throws ConfigException {
        start("Cancel").require(Set.of("Cancel", "Open"));

        assertThat(start("Cancel").pending()).isNull();
        assertThat(start("Cancel", "Open").pending()).endsWith("methods=[Open]");
    }
}
