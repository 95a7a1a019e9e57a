package io.dsfm.ratis.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code dsfm submit --file}. */
final class LoadOptions {
    @Option(names = "--file", required = true, paramLabel = "FILE", description = "A CSV or JSON Lines file to load.")
    Path file;

    @Option(names = "--state", paramLabel = "DIR", description = "For progress and rejections (default: FILE.load).")
    @Nullable
    Path state;

    @Option(names = "--ignore", split = ",", paramLabel = "COLUMN", description = "Columns to leave out.")
    List<String> ignored = new ArrayList<>();

    @Option(names = "--encoding", paramLabel = "NAME", description = "For example windows-1252 (default: Unicode).")
    Charset encoding = UTF_8;

    @Option(names = "--decimal", paramLabel = "MARK", description = "The decimal mark in CSV cells: point or comma.")
    CsvCells.@Nullable Decimal decimal;

    @Option(names = "--time-zone", paramLabel = "ZONE", description = "The zone of CSV times without an offset.")
    @Nullable
    ZoneId zone;

    /** The options that decide how rows are read, and so must not change during a load. */
    String reading() {
        return "ignore=" + ignored + ", encoding=" + encoding + ", decimal=" + decimal + ", time-zone=" + zone;
    }
}
