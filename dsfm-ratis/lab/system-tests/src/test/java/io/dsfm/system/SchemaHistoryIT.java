package io.dsfm.system;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.util.function.UnaryOperator.identity;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The sample ledger changes on one node, and is used by commands that have none of its jars. */
@Timeout(600)
@Tag("extended")
final class SchemaHistoryIT {

    private static final String OPEN = "Open {\"id\": 1, \"cents\": 900}\nOpen {\"id\": 2}\n";
    private static final String TRANSFER = "Transfer {\"from\": 1, \"to\": 2, \"cents\": 5}\n";
    private static final String FIRST = "{variant: heap, jar: first.jar}";
    private static final String WITH_CENTS = "Transferred {\"from\": 1, \"to\": 2, \"cents\": 5}";
    private static final String WITH_NOTE = "Transferred {\"from\": 1, \"to\": 2, \"note\": \"\"}";

    private final String address = "127.0.0.1:" + Workspace.freePort();
    private final String raft = "127.0.0.1:" + Workspace.freePort();
    private final String http = "127.0.0.1:" + Workspace.freePort();
    private final List<Program> programs = new ArrayList<>();
    private Workspace workspace;
    private LedgerJars jars;

    @BeforeEach
    void install(@TempDir Path directory) throws Exception {
        workspace = new Workspace(directory);
        Installation.linkInto(directory);
        jars = new LedgerJars(directory.resolve("build"));
        install("first", jars.first());
    }

    @AfterEach
    void stop() {
        programs.forEach(Program::close);
    }

    @Test
    void eachResultKeepsTheSchemaOfItsVersionAndActivateNamesWhatChanges() throws Exception {
        install(
                "second",
                jars.edited(
                        2,
                        proto -> proto.replaceFirst(
                                                "message Transferred .*",
                                                "message Transferred { int64 from = 1; int64 to = 2; string note = 4; }")
                                        .replace("service Ledger", "service Bank")
                                        .replaceFirst("(message TransferRequest [^}]*)", "$1 string memo = 9; ")
                                + "message Voucher { message Transferred {} }",
                        java -> java.replace(
                                        "setTo(request.getTo()).setCents(request.getCents())", "setTo(request.getTo())")
                                .replace("\"accounts\"", "\"balances\"")));
        Program node = start(FIRST + ", {variant: heap, jar: second.jar, role: shadow, process: none}");
        Program tail = client("tail --from 1 --count 6");
        assertThat(submit(OPEN + TRANSFER)).contains(WITH_CENTS);
        tail.await(WITH_CENTS, 1); // so it is subscribed during the activation

        assertThat(run("activate 2 --despite-differences").requireExit(1))
                .contains("service ledger.Ledger is now ledger.Bank", "--allow-breaking-changes");
        assertThat(run("activate 2 --despite-differences --allow-breaking-changes")
                        .requireSuccess())
                .contains(
                        "warning: table accounts is not declared, so no handler can read its rows (2)",
                        "warning: field ledger.Transferred.cents is removed",
                        "runs version 2");
        assertThat(submit(OPEN + TRANSFER)).contains(WITH_NOTE);

        assertThat(tail.finish()).containsSubsequence(" " + WITH_CENTS, " " + WITH_NOTE);
        assertThat(metrics())
                .containsPattern("dsfm_instance_trusted.*heap@second")
                .doesNotContain("heap@first");

        run("snapshot").requireSuccess();
        stop(node);
        Files.delete(workspace.directory().resolve("first.jar"));
        start("{variant: heap, jar: second.jar}");
        assertThat(client("tail --from 1 --event Transferred --count 2 --requests")
                        .finish())
                .containsSubsequence("request: " + TRANSFER, WITH_CENTS, "\"cents\": 5, \"memo\": \"\"}", WITH_NOTE);
        Files.delete(workspace.directory().resolve("second.jar"));
        assertThat(dsfm("query --deadline 2m --config n1.yaml GetAccount '{\"id\": 2}'")
                        .finish())
                .contains("\"cents\": 5");
    }

    @Test
    void aChangedJarIsNamedAsTheCause() throws Exception {
        Path good = install("good", workspace.directory().resolve("first.jar"));
        Path retyped = install(
                "retyped",
                jars.edited(
                        1,
                        proto -> proto.replace("int64 id = 1; int64 cents", "int64 id = 1; sint64 cents"),
                        identity()));
        Program node = start(FIRST);
        submit(OPEN + TRANSFER);
        stop(node);

        install("first", retyped);
        assertThat(failure(start(FIRST), 3))
                .contains("the log is intact", "jar of version 1 has changed", "sint64 cents")
                .doesNotContainIgnoringCase("diverge");

        install("first", good);
        node = start(FIRST);
        run("query GetAccount '{\"id\": 2}'").requireSuccess();
        run("snapshot").requireSuccess();
        submit(TRANSFER);
        submit(TRANSFER);
        stop(node);

        install("first", retyped);
        assertThat(failure(start(FIRST), 3))
                .contains("the snapshot is intact", "jar has changed", "sint64 cents")
                .doesNotContainIgnoringCase("damaged");

        install("first", jars.edited(1, identity(), java -> java.replace("from.getCents()", "from.getCents() + 1")));
        start(FIRST).await("has changed since this node wrote its data. Start the build", 1);
    }

    private Path install(String name, Path jar) throws IOException {
        return Files.copy(jar, workspace.directory().resolve(name + ".jar"), REPLACE_EXISTING);
    }

    private Program start(String variants) throws IOException {
        workspace.write("n1.yaml", """
                group: ledger
                node: n1
                data-directory: data
                application: ledger
                variants: [%s]
                members: [{node: n1, raft-address: '%s', client-address: '%s', http-address: '%s'}]
                """.formatted(variants, raft, address, http));
        return dsfm("node --no-warm-up --config n1.yaml");
    }

    private static void stop(Program node) throws Exception {
        node.process().destroy();
        node.finish();
    }

    private String submit(String lines) {
        return InJvmCommand.in(workspace, "submit - --deadline 2m --nodes " + address, lines)
                .requireSuccess();
    }

    private InJvmCommand run(String arguments) {
        return InJvmCommand.in(workspace, arguments + " --deadline 2m --nodes " + address);
    }

    private Program client(String arguments) throws IOException {
        return dsfm(arguments + " --deadline 2m --nodes " + address);
    }

    private Program dsfm(String arguments) throws IOException {
        Program program = workspace.start(Installation.ENVIRONMENT, "bash", "-c", "exec ./dsfm " + arguments);
        programs.add(program);
        return program;
    }

    private static String failure(Program program, int exitCode) throws Exception {
        assertThat(program.process().waitFor(2, TimeUnit.MINUTES))
                .as(program.output())
                .isTrue();
        assertThat(program.process().exitValue()).as(program.output()).isEqualTo(exitCode);
        return program.output();
    }

    private String metrics() throws IOException {
        try (InputStream in = URI.create("http://" + http + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
