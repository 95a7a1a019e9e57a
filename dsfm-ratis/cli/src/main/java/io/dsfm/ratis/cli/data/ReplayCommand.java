package io.dsfm.ratis.cli.data;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.version.ComparedVersions;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ConfigOverrides;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.cli.common.MessageJson;
import io.dsfm.ratis.cli.common.OutputFile;
import io.dsfm.ratis.cli.common.OutputTarget;
import io.dsfm.ratis.cli.data.ReplayVariants.Named;
import io.dsfm.ratis.cli.upgrade.DifferencesCommand;
import io.dsfm.ratis.cli.upgrade.DifferencesText;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.PathText;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.preflight.VariantCheck;
import io.dsfm.ratis.proto.VersionComparison;
import io.dsfm.ratis.stored.history.StoredData;
import io.dsfm.ratis.stored.replay.Replay;
import io.dsfm.ratis.stored.replay.ReplayEnd;
import io.dsfm.ratis.stored.replay.ReplayEngine;
import io.dsfm.ratis.stored.replay.ReplayException;
import io.dsfm.ratis.stored.replay.ReplayListener;
import io.dsfm.ratis.stored.replay.ReplayRange;
import io.dsfm.ratis.stored.replay.ReplayStart;
import io.dsfm.ratis.stored.replay.VersionReplay;
import io.dsfm.ratis.stored.results.OutcomeCodec;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(
        name = "replay",
        description = {
            "Re-executes a node's log offline, to check or compare variants.",
            "Runs the log through one variant, or through two that are compared after every input, and prints state digests along the way. Outputs are also checked against the digests that the leader recorded for the released results.",
            "The directory is only read, so it may be a copy or belong to a running node. The replay starts at the newest intact snapshot (see --from), runs to the end of the log, and reports up to which sequence the results are known to be committed.",
            "Exits with 5 if it finds a difference."
        })
public final class ReplayCommand extends DsfmCommand {

    @ArgGroup(multiplicity = "1")
    private Source source;

    @ArgGroup
    private @Nullable Variants variants;

    @Option(
            names = "--from",
            paramLabel = "S",
            converter = FromConverter.class,
            description =
                    "Report inputs from sequence S, starting at an earlier snapshot. 'first' starts at the oldest retained state (default: the newest snapshot).")
    private long from = ReplayRange.NEWEST;

    @Option(names = "--to", paramLabel = "T", description = "Stop after the input with sequence T.")
    private long to = ReplayRange.END;

    @Option(
            names = "--every",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Print a digest at every multiple of N and at the end (default: ${DEFAULT-VALUE}).")
    private long every;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Option(
            names = "--results",
            paramLabel = "FILE",
            description =
                    "Write the results to FILE, byte for byte as 'dsfm tail --raw' does. '-' writes them to standard output and suppresses the digests.")
    private @Nullable String results;

    @Mixin
    private ConfigOverrides overrides;

    private static final class Source {
        @Parameters(paramLabel = "DIRECTORY", description = "A node's data directory, or a copy of one.")
        private @Nullable Path directory;

        @Option(
                names = {"-c", "--config"},
                paramLabel = "FILE",
                description = "Use the data directory and limits in this node configuration.")
        private @Nullable Path configFile;
    }

    private static final class Variants {
        @Option(
                names = "--variant",
                paramLabel = "NAME",
                description =
                        "The variant to run (default: the first in the configuration that executes the data's version, or the application's only one).")
        private @Nullable String variant;

        @Option(
                names = "--compare",
                paramLabel = "A,B",
                split = ",",
                description =
                        "Run two variants and stop at the first input where their outputs or states differ. If they implement different versions, count the differences as 'dsfm differences' does; the baseline is the version that was active where the replay starts. Each is a variant, an instance name from the configuration, or a jar.")
        private @Nullable List<String> compared;
    }

    @Override
    public Integer call() throws Exception {
        ReplayRange range = range();
        NodeConfig config = overrides.readIfGiven(source.configFile);
        Path directory = config == null ? source.directory : config.dataDirectory();
        OutputTarget target = results == null ? null : openResults(this::target);
        boolean writesToStandardOutput = target != null && target.isStandardOutput();
        PrintWriter out = writesToStandardOutput ? new PrintWriter(Writer.nullWriter()) : out();
        PrintWriter err = err();
        try (StoredData data = StoredData.open(directory)) {
            int outputBytes = config == null
                    ? ReplayEngine.OUTPUT_BYTES_MAX
                    : config.limits().outputBytes();
            var onClassPath = StateMachineCatalog.load().providers();
            var available =
                    new ReplayVariants(data.identity(), directory, config, "replay of " + directory, onClassPath);
            List<Named> named = named(available);
            if (comparesVersions(named, data.identity().specificationVersion())) {
                ComparedVersions versions = versions(available, named, ReplayStart.version(data, range));
                return compareVersions(data, versions, range, outputBytes, out).code();
            }
            requireVersionOfData(available, named, data, range);
            List<StateMachineProvider> chosen = named.isEmpty()
                    ? choose(available)
                    : named.stream().map(Named::provider).toList();
            List<StateMachineProvider> others = available.all(chosen.get(0).variant());
            ReplayListener report = json
                    ? new ReplayJson(out, err, chosen.get(0).textFormat())
                    : new ReplayText(out, err, data.identity(), chosen.get(0).textFormat(), System::nanoTime);
            ReplayEnd end = run(new Replay(data, chosen, others, range, outputBytes, report), target);
            report.onEnd(end);
            return (end.difference().isEmpty() ? ExitCode.OK : ExitCode.DIVERGENCE).code();
        } catch (ReplayException e) {
            boolean isComparing = variants != null && variants.compared != null;
            if (isComparing && e.kind() == ReplayException.Kind.STATE_MACHINE) {
                // A build that fails on the group's data is what a comparison is meant to find.
                throw new CommandException(ExitCode.DIVERGENCE, String.valueOf(e.getMessage()), e);
            }
            throw e;
        } catch (UncheckedIOException e) {
            throw CommandException.failed(e.getMessage() + ": file=" + results, e);
        } catch (IOException e) {
            throw CommandException.failed("the data cannot be read: directory=" + directory + ", " + e, e);
        } finally {
            out.flush();
        }
    }

    /** An existing file of results is replaced only if the replay succeeds. */
    private ReplayEnd run(Replay replay, @Nullable OutputTarget target) throws Exception {
        if (target == null) {
            return replay.run();
        }
        try (OutputFile file = openResults(() -> OutputFile.open(target))) {
            ReplayEnd end = replay.run(outcome -> write(outcome, file.out()));
            file.finish();
            return end;
        }
    }

    private static void write(Outcome outcome, OutputStream out) {
        try {
            out.write(OutcomeCodec.encode(outcome));
        } catch (IOException e) {
            throw new UncheckedIOException("the results cannot be written: " + e.getMessage(), e);
        }
    }

    private <T> T openResults(Callable<T> opener) throws Exception {
        try {
            return opener.call();
        } catch (IOException | InvalidPathException e) {
            throw CommandException.failed("--results cannot be written: file=" + results + ", " + e, e);
        }
    }

    private OutputTarget target() throws IOException {
        Path path = PathText.onCommandLine(results);
        return results.equals("-") ? new OutputTarget(OutputTarget.Kind.STANDARD_OUTPUT, path) : OutputTarget.of(path);
    }

    private ReplayRange range() {
        try {
            return new ReplayRange(from, to, every);
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns the variants named by the options or the configuration; empty if neither names one. */
    private List<Named> named(ReplayVariants available) throws Exception {
        if (variants == null) {
            return available.configured();
        }
        List<String> compared = variants.compared;
        if (compared != null && compared.size() != 2) {
            throw usageError("--compare: found " + compared.size() + " variants; accepted: two, as in A,B");
        }
        return available.find(compared == null ? List.of(variants.variant) : compared);
    }

    /** Whether there are two variants that implement different versions, or of which only one executes the data's. */
    private static boolean comparesVersions(List<Named> named, int dataVersion) {
        if (named.size() < 2) {
            return false;
        }
        StateMachineProvider first = named.get(0).provider();
        StateMachineProvider second = named.get(1).provider();
        return first.specificationVersion() != second.specificationVersion()
                || Builds.executes(first, dataVersion) != Builds.executes(second, dataVersion);
    }

    /** Each variant must execute the data's version, or the version that was active where the replay starts. */
    private static void requireVersionOfData(
            ReplayVariants available, List<Named> named, StoredData data, ReplayRange range)
            throws ConfigException, IOException, DamagedDataException {
        int version = available.data().specificationVersion();
        for (Named each : named) {
            if (!Builds.executes(each.provider(), version)
                    && !Builds.executes(each.provider(), ReplayStart.version(data, range))) {
                throw available.invalid(
                        implemented(available, each),
                        "version " + version
                                + ", which wrote the data; or use an earlier --from, or --compare with a variant of that version");
            }
        }
    }

    private static String implemented(ReplayVariants available, Named variant) {
        return "'" + variant.name() + "' implements version "
                + variant.provider().specificationVersion() + " of the specification of '"
                + available.data().application() + "'";
    }

    /** The baseline is the older of the builds that execute {@code version}, which was active where the replay starts. */
    private static ComparedVersions versions(ReplayVariants available, List<Named> named, int version)
            throws ConfigException {
        Named base = named.stream()
                .filter(each -> Builds.executes(each.provider(), version))
                .min(Comparator.comparingInt(each -> each.provider().specificationVersion()))
                .orElseThrow(() -> available.invalid(
                        implemented(available, named.get(0)),
                        "version " + version + ", which was active where the replay starts; or another --from"));
        Named other = named.get(1 - named.indexOf(base));
        var versions = new ComparedVersions(base.provider(), base.name(), version, other.provider(), other.name());
        if (!versions.isReadable()) {
            throw available.invalid(
                    "'" + versions.laterName() + "' cannot read the snapshots of '" + versions.earlierName() + "'",
                    "a provider whose readsSnapshotsOf returns true for that version; or a --from at which the other one was active");
        }
        return versions;
    }

    private ExitCode compareVersions(
            StoredData data, ComparedVersions versions, ReplayRange range, int outputBytes, PrintWriter out)
            throws Exception {
        if (results != null) {
            throw usageError("--results cannot be used when comparing two versions");
        }
        VersionComparison found = VersionReplay.run(data, versions, range, outputBytes, this::printError)
                .report();
        if (json) {
            out.println(MessageJson.of(found));
        } else {
            String where = String.valueOf(data.directory().getFileName());
            DifferencesText.lines(List.of(new DifferencesText.Found(where, found)))
                    .forEach(out::println);
        }
        return DifferencesCommand.exitCode(List.of(found));
    }

    /** Returns the application's only variant, or fails if it has several. */
    private List<StateMachineProvider> choose(ReplayVariants available) throws Exception {
        var found = VariantCheck.check(available.data(), List.of(), available.where(), available.onClassPath());
        if (found.size() != 1) {
            throw usageError("no variant specified: use --variant NAME or --compare A,B; '"
                    + available.data().application() + "' has "
                    + found.stream().map(StateMachineProvider::variant).collect(Collectors.joining(", ")));
        }
        return found;
    }

    private static final class FromConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String value) {
            if (value.equals("first")) {
                return ReplayRange.OLDEST;
            }
            if (!value.matches("[1-9][0-9]{0,17}")) {
                throw new TypeConversionException("found '" + value + "'; accepted: a sequence from 1, or 'first'");
            }
            return Long.parseLong(value);
        }
    }
}
