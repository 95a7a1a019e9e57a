package io.dsfm.system;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.StringValue;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.service.wire.Envelope;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Searches the files of three node processes for a deleted address. All take local snapshots, and one has both engines. */
@Timeout(600)
@Tag("extended")
final class ErasureIT {

    private static final String ADDRESS = "Qx7 Zebulon Wharf, Kyrgyz Flats 93";

    private Path data;
    private long sequence;

    @Test
    void anIdleGroupErasesADeletedRowAndContinuesAfterACrash(@TempDir Path directory) throws Exception {
        try (LedgerProject project = new LedgerProject(directory, Installation.home(), "ledger", jar(directory))) {
            start(project);
            try (GroupClient client = connect(project, 1)) {
                call(client, "Fill");
                List<Path> seen = new ArrayList<>();
                project.await("every kind of file has had the address", () -> {
                    call(client, "Save");
                    seen.addAll(holders());
                    return Stream.of(
                                    "/log_",
                                    "/sm/snapshot.",
                                    ".results",
                                    ".sst",
                                    "MANIFEST",
                                    "/dsfm-kept-tables-",
                                    "/state")
                            .allMatch(seen.toString()::contains);
                });
                Path snapshot = seen.stream()
                        .filter(file -> file.getParent().endsWith("sm"))
                        .findFirst()
                        .orElseThrow();
                Files.writeString(snapshot.resolveSibling("snapshot.1_1.damaged"), ADDRESS);
                call(client, "Forget"); // the open session never acknowledges this reply
                long deletedNanos = System.nanoTime();
                int leader = project.awaitLeader();
                project.kill(leader);
                project.start(leader);

                try {
                    project.await("the address is gone", () -> holders().isEmpty());
                } catch (AssertionError e) {
                    throw new AssertionError("still in " + holders(), e);
                }
                System.out.println("erased after " + (System.nanoTime() - deletedNanos) / 1_000_000 + " ms");
                assertThat(project.shell("./dsfm status --deadline 2m --config n1.yaml")
                                .finish())
                        .containsPattern(
                                "oldest data: archive none, log .*, results none, set-aside none, snapshots \\d");
            }
            project.close();
            project.start(1);
            project.start(2);
            try (GroupClient client = connect(project, 2)) {
                call(client, "Save");
            }
        }
    }

    private void start(LedgerProject project) throws Exception {
        data = project.workspace().directory().resolve("data");
        for (int node : LedgerProject.NODES) {
            Path config = data.resolveSibling("n" + node + ".yaml");
            Files.writeString(config, Files.readString(config).replaceFirst("variants:.*", """
                variants: [%s{variant: disk, settings: {directory: '%s'}}]
                erasure: {max-age: 16s, log: 5s}
                sessions: {timeout: 7s}
                idempotency: {retention: 1s}
                """.formatted(
                            node == 1 ? "heap, " : "", data.resolve("tables"))));
            project.start(node);
        }
        project.awaitServing();
    }

    private static GroupClient connect(LedgerProject project, long id) {
        var nodes = LedgerProject.NODES.stream()
                .map(project::clientAddress)
                .map(HostPort::parse)
                .toList();
        return GroupClient.connect(new ClientOptions(nodes, "ledger", id, 16, LedgerProject.TIMEOUT));
    }

    private void call(GroupClient client, String method) {
        byte[] input = new Envelope(method, StringValue.of(ADDRESS).toByteArray()).encode();
        var options = SubmitOptions.DEFAULT.withIdempotencyKey("key" + ++sequence);
        assertThat(client.submit(input, options).join().sequence()).isEqualTo(sequence);
    }

    private List<Path> holders() throws IOException {
        List<Path> found = new ArrayList<>();
        try {
            for (Path file : FileTree.files(data)) {
                if (!file.toString().endsWith(".so")
                        && Files.readString(file, ISO_8859_1).contains(ADDRESS)) {
                    found.add(file);
                }
            }
        } catch (NoSuchFileException | UncheckedIOException e) {
            found.add(data); // a file that was renamed meanwhile may have it
        }
        return found;
    }

    private static Path jar(Path directory) throws Exception {
        String methods =
                "message Address { string text = 1; } service Ledger { rpc Save(Address) returns (Address); rpc Forget(Address) returns (Address); rpc Fill(Address) returns (Address);";
        return new LedgerJars(directory.resolve("build"))
                .withDiskEngine()
                .edited(
                        1,
                        proto -> proto.replace("service Ledger {", methods),
                        code -> code.replace("public Ledger(State state) {", """
            private final Table<String, Address> addresses;
            public Address save(Address one) { addresses.put(one.getText(), one); return one; }
            public Address forget(Address one) { addresses.delete(one.getText()); return one; }
            public Address fill(Address one) {
                for (int i = 0; i < 100; i++) {
                    addresses.put("filler " + i, Address.newBuilder().setText("x".repeat(12_000)).build());
                }
                return one;
            }
            public Ledger(State state) {
                addresses = state.table("addresses", Keys.STRING, Address.getDefaultInstance());
            """));
    }
}
