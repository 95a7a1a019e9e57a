package io.dsfm.service.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.dsfm.service.Services;
import io.dsfm.service.fixture.HoldRequest;
import io.dsfm.service.fixture.Ledger;
import io.dsfm.service.fixture.ListAccountsRequest;
import io.dsfm.service.fixture.OpenRequest;
import io.dsfm.service.fixture.ReleaseRequest;
import io.dsfm.service.fixture.TransferRequest;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The two engines are variants of one service, so nothing that a node compares or stores may tell them apart. */
class EnginePairTest {

    private final Random random = new Random(1);

    @Test
    void theDiskEngineAddsAVariant() {
        assertThat(Services.variants(Ledger.class))
                .extracting(StateMachineProvider::variant)
                .containsExactly("heap", "disk");
    }

    @Test
    void outputsDigestsAndSnapshotsAreIdenticalAndEachRestoresTheOthers(@TempDir Path directory) throws IOException {
        Map<String, String> settings = Map.of("directory", directory.toString(), "cache", "4MiB");
        try (Driver heap = Driver.of(Ledger.class, "heap");
                Driver disk = new Driver(Services.variant(Ledger.class, "disk").create(settings))) {
            for (int round = 1; round <= 4; round++) {
                execute(heap, disk);
                byte[] expected = heap.snapshot();
                long digest = heap.digest();
                Freezable.View heapView = heap.freeze();
                Freezable.View diskView = disk.freeze();
                heap.revertible().mark(round);
                disk.revertible().mark(round);

                execute(heap, disk);
                byte[] fromHeap = heap.snapshot();
                byte[] fromDisk = disk.snapshot();
                assertThat(fromDisk).isEqualTo(fromHeap).isNotEqualTo(expected);

                heap.revertible().revertTo(round);
                disk.revertible().revertTo(round);
                assertThat(List.of(heap.digest(), disk.digest())).containsOnly(digest);
                assertThat(disk.snapshot()).isEqualTo(expected);

                heap.restore(fromDisk);
                disk.restore(fromHeap);
                assertThat(Driver.write(heapView)).isEqualTo(expected);
                assertThat(Driver.write(diskView)).isEqualTo(expected);
            }
        }
        assertThat(directory).as("replaced stores are deleted too").isEmptyDirectory();
    }

    private void execute(Driver heap, Driver disk) {
        for (int i = 0; i < 400; i++) {
            byte[] input = input(1 + (int) heap.sequence / 3);
            Driver.Output expected = heap.submit(input);
            Driver.Output actual = disk.submit(input);

            assertThat(actual.failure).isNull();
            assertThat(List.of(actual.reply(), actual.events, actual.timers, disk.digest()))
                    .as("sequence %d", heap.sequence)
                    .isEqualTo(List.of(expected.reply(), expected.events, expected.timers, heap.digest()));
        }
    }

    private byte[] input(int ids) {
        String owner = "owner " + random.nextInt(20);
        return switch (random.nextInt(6)) {
            case 0, 1 ->
                encode(
                        "Open",
                        OpenRequest.newBuilder().setOwner(owner).setCents(1_000).putLabels("a", "x".repeat(ids)));
            case 2 ->
                encode(
                        "Hold",
                        HoldRequest.newBuilder()
                                .setAccount(random.nextInt(ids))
                                .setCents(5)
                                .setSeconds(60));
            case 3 ->
                random.nextBoolean()
                        ? encode("Release", ReleaseRequest.newBuilder().setHold(random.nextInt(ids)))
                        : encode(
                                "ListAccounts", ListAccountsRequest.newBuilder().setOwner(owner));
            default ->
                encode(
                        "Transfer",
                        TransferRequest.newBuilder()
                                .setFrom(random.nextInt(ids))
                                .setTo(random.nextInt(ids))
                                .setCents(random.nextInt(1_200)));
        };
    }

    private static byte[] encode(String method, Message.Builder request) {
        return Driver.encode(method, request.build());
    }
}
