package io.dsfm.ratis.node.release.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.Input;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RevocationTest {

    @TempDir
    private Path directory;

    @Test
    void aDamagedChoiceIsNotBelieved() throws IOException {
        Decisions.Choice choice = new Decisions.Choice(7, new Input.Checkpoint(5, 1234));
        new Revocation(directory).onChosen(choice);
        Path file = directory.resolve("last-choice");
        byte[] bytes = Files.readAllBytes(file);
        assertThat(load()).containsExactly(choice);

        Files.write(file, Arrays.copyOf(bytes, 3 * Long.BYTES));
        assertThat(load()).as("as version 1.1 writes it").containsExactly(choice);

        bytes[0] ^= 4;
        Files.write(file, bytes);
        assertThat(load()).isEmpty();
    }

    private List<Decisions.Choice> load() {
        Revocation revocation = new Revocation(directory);
        revocation.load();
        return revocation.choices();
    }
}
