package io.dsfm.ratis.stored.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which data directories count as those of a group with anonymous certified clients. */
final class InheritedCallersTest {

    @TempDir
    private Path directory;

    @Test
    void theFirstStartAfterAnEarlierVersionDecidesForLaterOnes() throws IOException {
        addData();

        assertThat(InheritedCallers.open(directory, true, false).areAnonymous()).isTrue();
        assertThat(InheritedCallers.open(directory, true, true).areAnonymous()).isTrue();
    }

    @Test
    void aNewGroupAndOneThatRequiresCertificatesOnlyLaterInheritNothing() throws IOException {
        assertThat(InheritedCallers.open(directory, true, false).areAnonymous()).isFalse();
        addData();
        InheritedCallers.open(directory, false, false);

        assertThat(InheritedCallers.open(directory, true, true).areAnonymous()).isFalse();
    }

    @Test
    void aBackupWithCallersDoesNotCountAsThatOfAnEarlierVersion() throws IOException {
        addData();
        InheritedCallers.onRestoredWithCallers(directory);

        assertThat(InheritedCallers.open(directory, true, false).areAnonymous()).isFalse();
    }

    @Test
    void damagedFilesDoNotStopTheStart() throws IOException {
        Files.writeString(directory.resolve(JoinStateFile.NAME), "damaged");
        assertThat(InheritedCallers.open(directory, true, false).areAnonymous()).isFalse();

        Files.writeString(directory.resolve(InheritedCallers.FILE), "damaged");
        assertThat(InheritedCallers.open(directory, true, false).areAnonymous()).isFalse();
    }

    private void addData() throws IOException {
        JoinStateFile.write(directory, JoinState.empty(1).withStatus(JoinStatus.FULL));
    }
}
