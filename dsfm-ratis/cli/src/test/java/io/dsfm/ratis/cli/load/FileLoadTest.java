package io.dsfm.ratis.cli.load;

import static io.dsfm.ratis.loader.SeatRecorder.request;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.cli.DsfmProcesses;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.embedded.EmbeddedNode;
import io.dsfm.ratis.loader.RowFile;
import io.dsfm.ratis.loader.SeatRecorder;
import io.dsfm.ratis.network.gateway.FakeGroup;
import io.dsfm.ratis.network.gateway.FakeNode;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class FileLoadTest {
    private static final List<String> EXECUTED = new CopyOnWriteArrayList<>();
    private static final Semaphore HELD = new Semaphore(0);
    private static final Semaphore RELEASED = new Semaphore(0);
    private static EmbeddedNode node;
    private static String address;

    @TempDir
    Path folder;

    private Path file;
    private String target = address;
    private final List<String> expected = new ArrayList<>();
    private final List<String> rejectedLines = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        List<Integer> ports = FreePorts.find(2);
        address = "127.0.0.1:" + ports.get(1);
        node = EmbeddedNode.builder()
                .group("seats")
                .node("n1")
                .dataDirectory(data)
                .member("n1", "127.0.0.1:" + ports.get(0), address)
                .set(Map.of(
                        "sessions.sessions",
                        "2",
                        "sessions.answers-kept",
                        "64",
                        "stream.memory-results",
                        "512",
                        "stream.disk-bytes",
                        "0B"))
                .variants(new SeatRecorder(request -> {
                    EXECUTED.add(request);
                    if (request.contains("hold")) {
                        HELD.release();
                        RELEASED.acquireUninterruptibly();
                    }
                }))
                .start();
        node.awaitReady(Duration.ofMinutes(1));
    }

    @AfterAll
    static void stop() {
        RELEASED.release(100);
        node.close();
    }

    @Test
    void readsTheDialectsOfSpreadsheets() throws Exception {
        String clean = "id,owner_name,price,sold\n1234,Zoë,2.5,true\n";
        for (String text : List.of(
                clean,
                "\ufeff" + clean.replace("\n", "\r\n"),
                clean.replace('\n', '\r'),
                clean.replace(",", ", "),
                "sep=;\n;;\nID;Owner Name;PRICE;sold;;\n;;;\n1.234,00;Zoë;2,5;TRUE;;\n",
                "\r\n{\"id\":1234,\"ownerName\":\"Zoë\",\"price\":2.5,\"sold\":true}")) {
            for (String encoding : List.of("UTF-8", "UTF-16LE")) {
                write(text, encoding);
                load(0);
                assertThat(EXECUTED)
                        .as(text)
                        .containsExactly(request("{\"id\":1234,\"owner_name\":\"Zoë\",\"price\":2.5,\"sold\":true}"));
            }
        }
    }

    @Test
    void readsWindows1252AsIs() throws Exception {
        String text = "Zoë Müller – “Größe” O’Neil Muñoz São Hélène Søren £5 5€";
        write("note\n" + text, "windows-1252");

        assertThat(load(0).err()).contains("read as windows-1252");
        assertThat(EXECUTED).containsExactly(request("{\"note\":\"" + text + "\"}"));
    }

    @ParameterizedTest
    @CsvSource({
        "Dvořák,cp1250",
        "Gdańsk,cp1250",
        "Łukasz,cp1250",
        "вода,cp1251",
        "Işık,cp1254",
        "Muñoz,MacRoman",
        "Köln,cp850",
        "東京,SJIS",
        "ZoÃ« Zoë,cp1252"
    })
    void doesNotGuessOtherOrMixedEncodings(String text, String encoding) throws Exception {
        write("note\n" + text, encoding);

        assertThat(load(2).err()).contains("line 2", "--encoding");
        load(0, "--encoding=" + encoding);
        assertThat(EXECUTED).containsExactly(request("{\"note\":\"" + text + "\"}"));
    }

    @Test
    void leavesNoRowInDoubtAfterADenial() throws Exception {
        Certificates certificates = Certificates.in(folder.resolve("tls"));
        var tls = certificates.node("seats", "n1", NodeConfig.ClientCertificates.REQUIRED);
        List<Integer> ports = FreePorts.find(2);
        target = "127.0.0.1:" + ports.get(1);
        writeRows(Set.of());
        try (var secure = EmbeddedNode.builder()
                .group("seats")
                .node("n1")
                .dataDirectory(folder.resolve("data"))
                .member("n1", "127.0.0.1:" + ports.get(0), target)
                .set(Map.of("tls.certificate", "" + tls.certificate(), "tls.key", "" + tls.key()))
                .set(Map.of("tls.trust", "" + tls.trust(), "tls.client-certificates", "required"))
                .set(Map.of("permissions.0.name", "reader", "permissions.0.may", "query"))
                .set(Map.of("permissions.1.name", "clerk", "permissions.1.may", "submit"))
                .set(Map.of("permissions.2.name", "loader", "permissions.2.may", "submit"))
                .set("permissions.2.methods", "AddSeat")
                .variants(new SeatRecorder(EXECUTED::add))
                .start()) {
            secure.awaitReady(Duration.ofMinutes(1));
            for (String name : List.of("reader", "clerk", "loader")) {
                certificates.client(name);
                load(
                        name.equals("loader") ? 9 : 6,
                        "--tls-trust=" + tls.trust(),
                        "--tls-certificate=" + certificates.certificate(name),
                        "--tls-key=" + certificates.key(name));
            }
        }

        target = address;
        assertThat(load(2).err()).contains("the group changed");
        assertThat(EXECUTED).isEqualTo(expected);
    }

    @Test
    void refusesAnAmbiguousFileUntilOptionsDecide() throws Exception {
        write(
                ";next.id;price;at;note\nx;1.000;;;\n;;1.234;;'=é\n;;;2026-07-01 12:00;\n;1,23E+11;;;\n;;;01/02/2026;\n;;;;1,23E+11\n;;;2026-10-25 02:30;\n;1\n;1;;;;x\n",
                "windows-1252");
        assertThat(load(2, "--encoding=UTF-8").err()).contains("line 3", "--encoding");
        assertThat(load(2).err()).contains("line 2", "'x'", "--ignore ''");
        assertThat(load(2, "--ignore", "").err()).contains("line 3", "--apostrophes");
        assertThat(load(2, "--ignore", "", "--apostrophes=remove").err())
                .contains("line 4", "'2026-07-01 12:00'", "--time-zone");
        assertThat(load(2, "--ignore", "", "--apostrophes=remove", "--time-zone=Europe/Berlin")
                        .err())
                .contains("line 3", "'1.234'", "--decimal");
        assertThat(EXECUTED).isEmpty();

        load(9, "--ignore", "", "--decimal=comma", "--apostrophes=remove", "--time-zone=Europe/Berlin");
        assertThat(EXECUTED)
                .containsExactly(
                        request("{\"next\":{\"id\":1000}}"),
                        request("{\"price\":1234,\"note\":\"=é\"}"),
                        request("{\"at\":\"2026-07-01T10:00:00Z\"}"));
        assertThat(state("rejected.csv"))
                .content(UTF_8)
                .contains("lost digits", "YYYY-MM-DD", "a spreadsheet", "clocks change", "too few", "no header");
    }

    @Test
    void continuesTheLoadOfAnOlderVersionOnlyWithNoRowInDoubt() throws Exception {
        writeRows(Set.of(101));
        killAtHeldRow();
        setFormat(1);
        assertThat(load(2).err()).contains("an older dsfm started this load");
        setFormat(3);
        assertThat(load(2, "--decimal=point").err()).contains("finish it with that version");

        setFormat(LoadStore.FORMAT);
        load(9);
        setFormat(1);

        assertThat(load(9).err()).contains("already loaded");
        assertThat(EXECUTED).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"2, PLAIN, 0, 0", "2, PLAIN-, 9, 2", "2, PL-AIN, 0, 0", "3, PLAIN-, 9, 9", "3, PL-AIN, 0, 2"})
    void recoversTheRowsOfAnOlderFormatUnlessItNumberedThemDifferently(
            int format, String kind, int exitCode, int resumedExitCode) throws Exception {
        write("kind,note\n" + kind + ",a\n,b\n", "UTF-8");
        load(exitCode);
        // As if the process had crashed before it recorded a result.
        ObjectNode crashed = (ObjectNode) checkpoint();
        crashed.put("sequence", crashed.get("sequence").asLong() - EXECUTED.size());
        List.of("accepted", "rejected", "rejectedBytes", "requestNumber").forEach(name -> crashed.put(name, 0));
        Files.writeString(
                state("checkpoint.json"),
                crashed.put("format", format).put("inFlight", true).toString());
        EXECUTED.clear();

        assertThat(load(resumedExitCode).err()).contains(resumedExitCode == 2 ? "an older dsfm" : "2 of 2 rows");
        assertThat(EXECUTED).isEmpty();
    }

    @Test
    void sendsNothingFromAFileThatItCannotRead() throws Exception {
        for (var bad : Map.of(
                        "id,colour\n1,red",
                        "'colour'",
                        "{\"colour\":1}",
                        "'colour'",
                        "id,ID\n1,2",
                        "same field",
                        "id,note\n1,a\n2,\"b\n3,c",
                        "line 3",
                        "PK\3\4",
                        ".xlsx",
                        "[{}]",
                        "JSON Lines")
                .entrySet()) {
            write(bad.getKey(), "UTF-8");
            assertThat(load(2).err()).contains(bad.getValue());
            assertThat(EXECUTED).isEmpty();
        }
    }

    @Test
    void repeatsNothingAfterAFinishedLoad() throws Exception {
        write("{\"id\":1}\n{\"id\":\n{\"note\":\"taken\"}\n", "UTF-8");
        load(9);

        assertThat(load(9).err()).contains("already loaded");
        assertThat(load(2, "--ignore=id").err()).contains("the options changed");
        Files.writeString(file, "{\"id\":2}");
        assertThat(load(2).err()).contains("the file changed");
        assertThat(EXECUTED).hasSize(2);
        assertThat(state("rejected.jsonl"))
                .content()
                .contains("{\"#line\":2,", "{\"#line\":3,\"#reason\":\"ALREADY_EXISTS: sold\",\"note\":\"taken\"}");
        assertThat(checkpoint().fieldNames())
                .toIterable()
                .containsExactly(
                        "format",
                        "identity",
                        "clientId",
                        "schema",
                        "maxInputBytes",
                        "accepted",
                        "rejected",
                        "rejectedBytes",
                        "requestNumber",
                        "sequence",
                        "inFlight");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void resumesAfterKillsWithoutRepeatingOrLosingARow(boolean losesSession) throws Exception {
        writeRows(Set.of(101, 251));
        for (int i = 0; i < 2; i++) {
            killAtHeldRow();
            if (losesSession) {
                evictSession();
            }
        }

        load(9);

        assertThat(EXECUTED).isEqualTo(expected);
        assertThat(Files.readAllLines(state("rejected.csv")).stream().skip(1).map(line -> line.split(",", -1)[0]))
                .isEqualTo(rejectedLines);
    }

    @Test
    void refusesToResumeWhenTheResultsAreGone() throws Exception {
        writeRows(Set.of(101));
        killAtHeldRow();
        evictSession();
        try (GroupClient client = node.connect()) {
            Stream.generate(() -> client.submit(new byte[1], Duration.ofMinutes(1)))
                    .limit(1500)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        EXECUTED.clear();

        assertThat(load(1).err()).contains("cannot resume without the result stream");
        assertThat(EXECUTED).isEmpty();
    }

    @Test
    void waitsUntilANewGroupHasItsId() throws Exception {
        write("id\n1\n", "UTF-8");
        load(0);
        try (var starting = new FakeGroup()) {
            FakeNode leader = starting.addNode().listen();
            var polls = new AtomicInteger();
            leader.groupId = () -> polls.incrementAndGet() < 10 ? "" : "0123456789abcdef";
            starting.lead(leader);
            target = leader.address().toString();

            assertThat(load(2).err()).contains("the group changed", "is '0123456789abcdef'");
        }
    }

    /** Writes accepted rows of two lines each, among rejected and malformed ones. */
    private void writeRows(Set<Integer> held) throws IOException {
        var text = new StringBuilder("id,note\n");
        for (int id = 1, line = 2; id <= 400; id++) {
            String note = held.contains(id) ? "hold" : id % 5 == 0 || id % 7 == 0 ? "taken" : "two\nlines";
            text.append(id % 7 == 0 ? "x" : id).append(",\"").append(note).append("\"\n");
            if (id % 7 != 0) {
                expected.add(request("{\"id\":" + id + ",\"note\":\"" + note + "\"}"));
            }
            if (note.equals("taken")) {
                rejectedLines.add("" + line);
            }
            line += (int) note.lines().count();
        }
        write(text.toString(), "UTF-8");
    }

    private void killAtHeldRow() throws Exception {
        try (var processes = new DsfmProcesses(folder)) {
            Process loader = processes.start(arguments());
            assertThat(HELD.tryAcquire(1, TimeUnit.MINUTES))
                    .as(processes.errors(loader))
                    .isTrue();
            assertThat(load(2).err()).contains("another process");
        } finally {
            RELEASED.release();
        }
    }

    /** Has the effect of expiry, because the group keeps only two closed sessions. The request number survives. */
    private void evictSession() throws IOException {
        for (long id : List.of(checkpoint().get("clientId").asLong(), 1L, 2L)) {
            try (var client = GroupClient.connect(node.clientOptions()
                    .clientId(id)
                    .deadline(Duration.ofMinutes(1))
                    .build())) {
                client.ready().join();
            }
        }
    }

    private void setFormat(int format) throws IOException {
        Files.writeString(
                state("checkpoint.json"),
                ((ObjectNode) checkpoint()).put("format", format).toString());
    }

    private JsonNode checkpoint() throws IOException {
        return RowFile.JSON.readTree(state("checkpoint.json").toFile());
    }

    private Path state(String name) {
        return Path.of(file + ".load", name);
    }

    private void write(String text, String encoding) throws IOException {
        file = Files.writeString(Files.createTempFile(folder, "seats", ""), text, Charset.forName(encoding));
        EXECUTED.clear();
    }

    private String[] arguments(String... options) {
        return Stream.concat(
                        Stream.of("submit", "-n", target, "--deadline=60s", "--file=" + file, "AddSeat"),
                        Stream.of(options))
                .toArray(String[]::new);
    }

    private CommandRun load(int exitCode, String... options) {
        CommandRun run = CommandRun.of(arguments(options));
        assertThat(run.exitCode()).as(run.err()).isEqualTo(exitCode);
        return run;
    }
}
