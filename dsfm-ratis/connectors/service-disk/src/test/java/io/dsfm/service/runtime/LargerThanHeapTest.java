package io.dsfm.service.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.service.Services;
import io.dsfm.service.disk.ChildJvm;
import io.dsfm.service.fixture.Account;
import io.dsfm.service.fixture.GetAccountRequest;
import io.dsfm.service.fixture.Ledger;
import io.dsfm.service.fixture.OpenRequest;
import io.dsfm.service.fixture.TransferRequest;
import io.dsfm.statemachine.Freezable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LargerThanHeapTest {

    private static final int HEAP_MEBIBYTES = 32;
    private static final int NOTE_CHARS = 4_096;
    private static final int ACCOUNTS = 4 * (HEAP_MEBIBYTES << 20) / NOTE_CHARS;
    private static final long OPENING_CENTS = 1_000_000;

    @Test
    void theDiskEngineServesSnapshotsAndRestoresAStateFourTimesItsHeap(@TempDir Path directory) throws Exception {
        Process child = ChildJvm.start(Child.class, directory, "-Xmx" + HEAP_MEBIBYTES + "m");
        try {
            String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            assertThat(child.waitFor()).as(output).isZero();
            assertThat(Files.size(directory.resolve("snapshot"))).isGreaterThan(4L * HEAP_MEBIBYTES << 20);
        } finally {
            child.destroyForcibly();
        }
    }

    static final class Child {

        private final long[] balances = new long[ACCOUNTS + 1];
        private final Random random = new Random(1);
        private final Driver ledger;

        private Child(Driver ledger) {
            this.ledger = ledger;
        }

        public static void main(String[] arguments) throws Exception {
            Map<String, String> settings = Map.of("directory", arguments[0], "cache", "16MiB");
            try (Driver ledger =
                    new Driver(Services.variant(Ledger.class, "disk").create(settings))) {
                new Child(ledger).run(Path.of(arguments[0], "snapshot"));
            }
        }

        private void run(Path snapshot) throws Exception {
            for (int id = 1; id <= ACCOUNTS; id++) {
                OpenRequest open = OpenRequest.newBuilder()
                        .setCents(OPENING_CENTS)
                        .putLabels("note", note(id))
                        .build();
                assertThat(ledger.submit("Open", open).reply().code()).isNull();
                balances[id] = OPENING_CENTS;
            }
            transfer(1_000);

            long digest = ledger.digest();
            long[] frozenBalances = balances.clone();
            Freezable.View view = ledger.freeze();
            // More than the heap is overwritten while the view is open.
            transfer(ACCOUNTS / 8);
            FutureTask<Long> writing = new FutureTask<>(() -> {
                try (OutputStream out = Files.newOutputStream(snapshot)) {
                    view.writeSnapshot(out);
                }
                return Files.size(snapshot);
            });
            new Thread(writing).start();
            transfer(1_000);
            assertThat(writing.get()).isPositive();
            view.release();
            check(balances, 16);

            try (InputStream in = Files.newInputStream(snapshot)) {
                ledger.machine.restoreSnapshot(in);
            }
            assertThat(ledger.digest()).isEqualTo(digest);
            check(frozenBalances, 1);
        }

        private void transfer(int count) {
            for (int i = 0; i < count; i++) {
                int from = 1 + random.nextInt(ACCOUNTS);
                int to = 1 + random.nextInt(ACCOUNTS);
                TransferRequest request = TransferRequest.newBuilder()
                        .setFrom(from)
                        .setTo(to)
                        .setCents(7)
                        .build();
                assertThat(ledger.submit("Transfer", request).events).hasSize(1);
                balances[from] -= 7;
                balances[to] += 7;
            }
        }

        private void check(long[] expected, int step) throws IOException {
            for (int id = 1; id <= ACCOUNTS; id += step) {
                GetAccountRequest request =
                        GetAccountRequest.newBuilder().setId(id).build();
                Account account =
                        Account.parseFrom(ledger.query("GetAccount", request).response());
                assertThat(account.getCents()).isEqualTo(expected[id]);
                assertThat(account.getLabelsOrThrow("note")).isEqualTo(note(id));
            }
        }

        /** Random text, so that compression does not make the state fit. */
        private static String note(int id) {
            byte[] bytes = new byte[NOTE_CHARS / 4 * 3];
            new SplittableRandom(id).nextBytes(bytes);
            return Base64.getEncoder().encodeToString(bytes);
        }
    }
}
