package io.dsfm.ratis.stored.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.proto.BackupPiece;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class BackupTransferTest {

    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final CountDownLatch checked = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);

    @Test
    @Tag("slow")
    void answersWithEmptyPiecesWhileASnapshotIsCheckedAndLosesNothing() throws Exception {
        byte[] content = new byte[600_000];
        content[599_999] = 7;
        BackupTransfer sending = new BackupTransfer(5, PATIENCE, out -> {
            awaitChecked();
            out.write(content);
        });
        sending.start(ended::countDown);
        for (int i = 0; i < 6; i++) { // longer than its patience
            BackupPiece piece = next(sending);
            assertThat(piece.getBackupId()).isEqualTo(5);
            assertThat(piece.getData().isEmpty()).isTrue();
            assertThat(piece.getLast()).isFalse();
        }
        checked.countDown();

        ByteString received = ByteString.EMPTY;
        BackupPiece piece;
        do {
            piece = next(sending);
            received = received.concat(piece.getData());
        } while (!piece.getLast());
        assertThat(received.toByteArray()).isEqualTo(content);
        ended.await();
    }

    @Test
    void tellsWhyThereIsNothingAfterEmptyPieces() throws Exception {
        BackupTransfer sending = new BackupTransfer(5, PATIENCE, out -> {
            awaitChecked();
            throw new IOException("injected");
        });
        sending.start(ended::countDown);
        assertThat(next(sending).getData().isEmpty()).isTrue();
        checked.countDown();

        assertThatThrownBy(() -> nextWithData(sending)).hasMessageContaining("injected");
    }

    /** Skips the empty pieces that a request gets whenever the transfer's thread is slow. */
    private static BackupPiece nextWithData(BackupTransfer sending) throws Exception {
        BackupPiece piece;
        do {
            piece = next(sending);
        } while (piece.getData().isEmpty() && !piece.getLast());
        return piece;
    }

    private void awaitChecked() throws IOException {
        try {
            checked.await();
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
    }

    private static BackupPiece next(BackupTransfer sending) throws Exception {
        CompletableFuture<BackupPiece> piece = new CompletableFuture<>();
        sending.ask(piece);
        return piece.get(30, TimeUnit.SECONDS);
    }
}
