package io.dsfm.ratis.cli.load;

import static io.dsfm.ratis.cli.load.RowFile.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Descriptors.Descriptor;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.cli.connect.GroupHistory;
import io.dsfm.ratis.cli.connect.GroupLeader;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.config.EncodedText;
import io.dsfm.ratis.proto.HistoryRequest;
import io.dsfm.ratis.proto.Status;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code dsfm submit --file}: checks the file against the schema and the checkpoint, loads the rest, and reports. */
public final class FileLoad implements RowFile.Source {
    private static final Charset WESTERN = Charset.forName("windows-1252");

    /** The first four bytes, in hexadecimal, of ZIP (.xlsx, .ods), a compound file (.xls) and gzip. */
    private static final String PACKED_MAGIC = "504b0304|d0cf11e0|1f8b.*";

    private static final String UTF_8_MARK = "efbbbf";

    /** Text in Windows-1252 whose bytes mean the same in the other common code pages, or no likely word. */
    private static final Pattern SURELY_WESTERN = Pattern.compile(
            "(?!.*\\P{ASCII}{3})(?:[\\p{ASCII}äöüßÄÖÜáéíóúÁÉÍÓÚâîôëçÇàåÀÅ€§°©®«»’\\xa0]|ñ(?=[aeiouáéíóú])|ão"
                    + "|(?<=[a-zA-Z&&[^aeiouyAEIOUY]])[èø](?![aeiouyáéí])|(?<!\\pL)[„“‘–—]|[£“”…](?!\\pL))*+");

    @Option(names = "--file", required = true, paramLabel = "FILE", description = "A CSV or JSON Lines file to load.")
    private Path file;

    @Option(names = "--state", paramLabel = "DIR", description = "For progress and rejections (default: FILE.load).")
    private @Nullable Path state;

    @Option(names = "--ignore", split = ",", paramLabel = "COLUMN", description = "Columns to leave out.")
    List<String> ignored = new ArrayList<>();

    @Option(names = "--encoding", paramLabel = "NAME", description = "For example windows-1250 (default: detected).")
    private @Nullable Charset encoding;

    @Option(
            names = "--columns",
            split = ",",
            paramLabel = "COLUMN",
            description = "The columns of a file without a header.")
    List<String> columns = new ArrayList<>();

    @Option(names = "--dialect", paramLabel = "NAME", description = "csv, copy, plain or psql (default: detected).")
    @Nullable
    Dialect dialect;

    @Option(
            names = "--null",
            paramLabel = "TEXT",
            description = "The unquoted cell that leaves a field unset, such as NULL.")
    @Nullable
    String nullMarker;

    @Option(names = "--decimal", paramLabel = "MARK", description = "The decimal mark in CSV cells: point or comma.")
    NumberColumn.@Nullable Decimal decimal;

    @Option(names = "--time-zone", paramLabel = "ZONE", description = "The zone of times without an offset.")
    @Nullable
    ZoneId zone;

    @Option(
            names = "--time-unit",
            paramLabel = "UNIT",
            description = "The unit of times and durations that are numbers: seconds, millis, micros or nanos.")
    TimeColumn.@Nullable Unit timeUnit;

    /**
     * Returns the columns to leave out. {@code --ignore key} means the key of a table dump, even if that has another
     * column because the rows have a field of that name.
     */
    List<String> ignored(Descriptor request, boolean hasOtherKey) {
        if (!hasOtherKey || !ignored.contains(CsvDump.KEY) || ignored.contains(CsvDump.OTHER_KEY)) {
            return ignored;
        }
        List<String> names = new ArrayList<>(ignored);
        names.add(CsvDump.OTHER_KEY);
        if (request.findFieldByName(CsvDump.KEY) != null) {
            names.remove(CsvDump.KEY);
        }
        return names;
    }

    public ExitCode run(GroupCommand command, String method, int window, boolean json) throws Exception {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw command.usageError("'" + file + "' is not a readable file; a load cannot resume from a pipe");
        }
        state = state == null ? Path.of(file + ".load") : state;
        try (var lock = new FileOutputStream(Files.createDirectories(state) + "/lock")) {
            require(lock.getChannel().tryLock() != null, "another process is loading it: state=" + state);
            DurableFile.force(state.resolve(".."));
            LoadStore at = load(command, method, window);
            String text = json ? "{\"rows\":%s,\"accepted\":%s,\"rejected\":%s}" : "rows=%s, accepted=%s, rejected=%s";
            command.print(text.formatted(at.total, at.accepted, at.rejected));
            if (at.rejected > 0) {
                command.printError("correct the rejected rows in " + at.rejections + ", and load that file");
            }
            return at.rejected > 0 ? ExitCode.ROWS_REJECTED : ExitCode.OK;
        } catch (IllegalArgumentException | IOException e) {
            throw failure(e);
        }
    }

    /** Explains a refusal of the file or the checkpoint, or an {@link IOException}. */
    CommandException failure(Exception e) {
        if (e instanceof IOException) {
            String advice = "; --state names another directory, but an empty one starts from the first row";
            return CommandException.failed("cannot keep the progress in " + state + ": " + e + advice, e);
        }
        return CommandException.usage("cannot load " + file + ": " + e.getMessage(), e);
    }

    private LoadStore load(GroupCommand command, String method, int window) throws Exception {
        String content = checksum();
        Map<String, String> identity = Map.of("file", content, "method", method, "options", options());
        boolean isSharded = command.group.coversAllShards();
        LoadStore at = isSharded
                ? new ShardedLoad(this, command, state, window).run(identity, method)
                : loadGroup(command, identity, method, window);
        if (!content.equals(checksum())) {
            String client =
                    isSharded ? "each shard's checkpoint in " + state + " has its clientId" : "client=" + at.clientId;
            throw CommandException.failed(
                    "the file changed during the load; 'dsfm tail' shows what was executed: " + client);
        }
        return at;
    }

    private LoadStore loadGroup(GroupCommand command, Map<String, String> identity, String method, int window)
            throws Exception {
        GroupOptions group = command.group;
        String application = NodeRequests.application(group); // waits for nodes that are starting
        String groupId = awaitGroupId(group);
        var at = LoadStore.open(state, withGroup(identity, groupId));
        if (at.schema.length == 0) {
            begin(at, group, application);
        }
        RequestEncoder encoder = RequestEncoder.of(at.schema, method);
        try (RowFile rows = rows(encoder.method().getInputType(), command::printError)) {
            at.total = rows.total();
            at.requireSameReading(at.rows() == 0 || rows.hasUsualDialect());
            at.rejections = rejections(state, rows);
            if (at.rows() < at.total) {
                new RowSender(rows, encoder, at, command::printError).run(group, groupId, window);
            } else {
                reportAlreadyLoaded(at, command);
            }
        }
        return at;
    }

    static Map<String, String> withGroup(Map<String, String> identity, String group) {
        Map<String, String> all = new HashMap<>(identity);
        all.put("group", group);
        return all;
    }

    static Path rejections(Path state, RowFile rows) {
        return state.resolve(rows instanceof CsvFile ? "rejected.csv" : "rejected.jsonl");
    }

    void reportAlreadyLoaded(LoadStore at, GroupCommand command) {
        if (at.total > 0) {
            command.printError("already loaded, so nothing was sent; to send every row again, delete " + state);
        }
    }

    static String awaitGroupId(GroupOptions group) throws Exception {
        String groupId = GroupLeader.status(group).getGroupIdentity();
        while (groupId.isEmpty()) {
            require(!GroupLeader.isOver(group), "the group has no id yet; try again when it is ready");
            Thread.sleep(GroupLeader.PAUSE_MILLIS);
            groupId = GroupLeader.status(group).getGroupIdentity();
        }
        return groupId;
    }

    /** Records what a new load keeps until its end: the active schema, the size limit, and where its results start. */
    static void begin(LoadStore at, GroupOptions group, String application) throws Exception {
        // Until it is ready, the leader may be replaying the log with an earlier version.
        Status leader = GroupLeader.awaitReady(group);
        try (var nodes = new GroupHistory(group, application)) {
            var active = HistoryRequest.newBuilder().setSchemaOf(0).build();
            var node = nodes.ask(active, GroupHistory.Answer::isFromLeader).get(0);
            var schemas = node.history().getSchemasList();
            if (!schemas.isEmpty()) {
                at.schema = schemas.get(0).getSchema().toByteArray();
            }
            at.maxInputBytes = node.node().getMaxInputBytes();
            at.sequence = leader.getReleasedSequence();
        }
    }

    /** Describes the options for the checkpoint. Those that format 1 lacks are named only if they are set. */
    private String options() {
        return "ignore=" + ignored + ", encoding=" + encoding + ", decimal=" + decimal + ", time-zone=" + zone
                + (columns.isEmpty() ? "" : ", columns=" + columns)
                + (dialect == null ? "" : ", dialect=" + dialect)
                + (nullMarker == null ? "" : ", null=" + nullMarker)
                + (timeUnit == null ? "" : ", time-unit=" + timeUnit);
    }

    /** Reads the whole file, so that a wrong encoding or an ambiguous value stops a load before its first row. */
    RowFile rows(Descriptor type, Consumer<String> notices) throws IOException {
        try {
            boolean isPacked = firstBytes().matches(PACKED_MAGIC);
            require(!isPacked, "a workbook (.xlsx, .xls, .ods) or an archive; save it as CSV UTF-8");
            return RowFile.open(this, type, this, notices);
        } catch (CharacterCodingException e) {
            switchToWestern(notices);
            return rows(type, notices);
        }
    }

    /** Changes to Windows-1252 after a decoding error, or refuses the file if that would be a guess. */
    private void switchToWestern(Consumer<String> notices) throws IOException {
        try (var in = EncodedText.reader(Files.newInputStream(file), charset());
                var western = EncodedText.reader(Files.newInputStream(file), WESTERN)) {
            long validLines =
                    in.lines().takeWhile(text -> !text.contains("\ufffd")).count();
            String problem = "line " + (validLines + 1) + " is not " + charset();
            require(
                    encoding == null && western.lines().allMatch(SURELY_WESTERN.asMatchPredicate()),
                    problem + "; save the file as UTF-8, or name its encoding, as in --encoding windows-1252");
            notices.accept(problem + ", so the file is read as " + WESTERN);
        }
        encoding = WESTERN;
    }

    @Override
    public BufferedReader open() throws IOException {
        return EncodedText.reader(Files.newInputStream(file), charset(), CodingErrorAction.REPORT);
    }

    @Override
    public boolean hasByteOrderMark() throws IOException {
        return firstBytes().startsWith(UTF_8_MARK);
    }

    private String firstBytes() throws IOException {
        try (var bytes = Files.newInputStream(file)) {
            return HexFormat.of().formatHex(bytes.readNBytes(4));
        }
    }

    private Charset charset() {
        return encoding == null ? UTF_8 : encoding;
    }

    private String checksum() throws IOException {
        try (var in = new CheckedInputStream(Files.newInputStream(file), new CRC32C())) {
            long bytes = in.transferTo(OutputStream.nullOutputStream());
            return bytes + " bytes with CRC " + in.getChecksum().getValue();
        }
    }
}
