package io.dsfm.ratis.loader;

import static io.dsfm.ratis.loader.RowFile.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Descriptors.Descriptor;
import io.dsfm.ratis.config.EncodedText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The file of a load, with the options of {@code dsfm submit --file} that say how to read it. */
public final class InputFile {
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
    Numbers.@Nullable Decimal decimal;

    @Option(names = "--time-zone", paramLabel = "ZONE", description = "The zone of times without an offset.")
    @Nullable
    ZoneId zone;

    @Option(
            names = "--time-unit",
            paramLabel = "UNIT",
            description = "The unit of times and durations that are numbers: seconds, millis, micros or nanos.")
    Times.@Nullable Unit timeUnit;

    @Option(names = "--bytes", paramLabel = "FORM", description = "How bytes are written: base64, hex or text.")
    Bytes.@Nullable Form bytes;

    @Option(names = "--spaces", paramLabel = "ACTION", description = "Spaces around unquoted text: keep or remove.")
    @Nullable
    Treatment spaces;

    @Option(names = "--apostrophes", paramLabel = "ACTION", description = "The apostrophe in '007: keep or remove.")
    @Nullable
    Treatment apostrophes;

    enum Treatment {
        KEEP,
        REMOVE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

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

    public Path path() {
        return file;
    }

    /** Returns the directory for the checkpoint and the rejected rows. */
    public Path stateDirectory() {
        return state == null ? Path.of(file + ".load") : state;
    }

    /** Describes the options for the checkpoint. Those that format 1 lacks are named only if they are set. */
    public String options() {
        return "ignore=" + ignored + ", encoding=" + encoding + ", decimal=" + decimal + ", time-zone=" + zone
                + (columns.isEmpty() ? "" : ", columns=" + columns)
                + (dialect == null ? "" : ", dialect=" + dialect)
                + (nullMarker == null ? "" : ", null=" + nullMarker)
                + (timeUnit == null ? "" : ", time-unit=" + timeUnit) + (bytes == null ? "" : ", bytes=" + bytes)
                + (spaces == null ? "" : ", spaces=" + spaces)
                + (apostrophes == null ? "" : ", apostrophes=" + apostrophes);
    }

    /** Reads the whole file, so that a wrong encoding or an ambiguous value stops a load before its first row. */
    public RowFile rows(Descriptor type, Consumer<String> notices) throws IOException {
        try {
            boolean isPacked = firstBytes().matches(PACKED_MAGIC);
            require(!isPacked, "a workbook (.xlsx, .xls, .ods) or an archive; save it as CSV UTF-8");
            return RowFile.open(this, type, notices);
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
                    encoding == null && isSurelyWestern(western),
                    problem + "; save the file as UTF-8, or name its encoding, as in --encoding windows-1252");
            notices.accept(problem + ", so the file is read as " + WESTERN);
        }
        encoding = WESTERN;
    }

    /** A UTF-8 file may have a damaged row, so most of the lines beyond ASCII must rule out UTF-8. */
    private static boolean isSurelyWestern(BufferedReader western) throws IOException {
        long onlyWestern = 0;
        long alsoUtf8 = 0;
        for (String line = western.readLine(); line != null; line = western.readLine()) {
            if (!SURELY_WESTERN.matcher(line).matches()) {
                return false;
            }
            String asUtf8 = new String(line.getBytes(WESTERN), UTF_8);
            if (asUtf8.contains("\ufffd")) {
                onlyWestern++;
            } else if (!asUtf8.equals(line)) {
                alsoUtf8++;
            }
        }
        return onlyWestern > alsoUtf8;
    }

    /** Returns the text after any byte order mark. */
    BufferedReader open() throws IOException {
        return EncodedText.reader(Files.newInputStream(file), charset(), CodingErrorAction.REPORT);
    }

    boolean hasByteOrderMark() throws IOException {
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

    /** Identifies the content, for the checkpoint. */
    public String checksum() throws IOException {
        try (var in = new CheckedInputStream(Files.newInputStream(file), new CRC32C())) {
            long bytes = in.transferTo(OutputStream.nullOutputStream());
            return bytes + " bytes with CRC " + in.getChecksum().getValue();
        }
    }
}
