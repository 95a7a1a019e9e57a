package io.dsfm.ratis.cli.recovery;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ByteProgress;
import io.dsfm.ratis.cli.common.ConfigOverrides;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.cli.common.MomentConverter;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.PathText;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.preflight.VariantCheck;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.archive.ArchiveRange;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.restore.JarFallback;
import io.dsfm.ratis.stored.restore.Restore;
import io.dsfm.ratis.stored.restore.Restore.Restored;
import io.dsfm.ratis.stored.restore.RestoreException;
import io.dsfm.ratis.stored.restore.VariantFallback;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = {
            "Creates a node's data directory from a backup or an archive, for a new group.",
            "The new group must have a different name. Restore the same backup, with the same --until, on at least a majority of its nodes before starting any of them.",
            "The backup's log is executed on the first configured variant and checked against the released results. If that variant's snapshot code fails, the next one takes over, unless the source is a pipe."
        })
public final class RestoreCommand extends DsfmCommand {

    private static final String STANDARD_INPUT = "-";
    private static final int BUFFER_BYTES = 1 << 16;

    @Parameters(paramLabel = "SOURCE", description = "A backup, '-' for standard input, or an archive.")
    private String file;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            required = true,
            description = "The configuration of the node in the new group.")
    private Path configFile;

    @Mixin
    private ConfigOverrides overrides;

    @Option(
            names = "--until",
            paramLabel = "SEQUENCE|TIME",
            converter = MomentConverter.class,
            description =
                    "Restore the state after this input, or at a time such as 2026-12-24T18:00:00Z (default: the end of the backup).")
    private RestorePoint until = RestorePoint.END;

    @Option(
            names = "--replay-from",
            paramLabel = "SEQUENCE|TIME",
            converter = MomentConverter.class,
            description =
                    "Start with an archive's last snapshot before this point, so that 'dsfm calls' can list the calls since then (default: --until).")
    private @Nullable RestorePoint replayFrom;

    @Option(
            names = "--replace-jar",
            paramLabel = "JAR",
            description =
                    "A fixed build that replaces the deployed jar of its version, in the replay and in the new group.")
    private @Nullable Path fixedJar;

    @Override
    public Integer call() throws Exception {
        if (replayFrom != null && !Archive.isArchive(file)) {
            throw CommandException.usage(
                    "--replay-from needs an archive, because a backup is always replayed from its start: source="
                            + file);
        }
        NodeConfig config = overrides.read(configFile);
        CallsAdvice.requireFirstName(config, configFile.toString());
        VariantCheck.Chosen chosen = VariantCheck.choose(
                config, configFile.toString(), StateMachineCatalog.load().providers());
        try {
            Outcome outcome = restoreFromSource(config, chosen);
            report(config, outcome.restored());
            if (!outcome.isStateChecked()) {
                print(
                        "The state is unchecked, because the replay reached no recorded state digest at or after this sequence, and no second variant has confirmed it. If you have several variants, restore with another one too, and compare the digests.");
            }
            return ExitCode.OK.code();
        } catch (NoSuchFileException e) {
            throw new CommandException(ExitCode.USAGE, "no such file: " + e.getFile(), e);
        } catch (IOException | InvalidPathException e) {
            throw CommandException.failed(
                    "the restore failed and was rolled back: file=" + file + ", " + FailureReport.describe(e), e);
        } finally {
            RootWarning.print(config.dataDirectory(), err());
        }
    }

    private record Outcome(Restored restored, boolean isStateChecked) {}

    private Outcome restoreFromSource(NodeConfig config, VariantCheck.Chosen chosen) throws Exception {
        if (file.equals(STANDARD_INPUT)) {
            return restoreFrom(program()::input, false, config, chosen);
        }
        if (!Archive.isArchive(file)) {
            Path backup = PathText.onCommandLine(file);
            return restoreFrom(() -> Files.newInputStream(backup), Files.isRegularFile(backup), config, chosen);
        }
        ArchiveRange range =
                ArchiveRange.of(Archive.openWithRetries(file), replayFrom == null ? until : replayFrom, until);
        while (true) {
            try {
                return restoreFrom(range::open, true, config, chosen);
            } catch (RestoreException e) {
                if (!e.isOfSnapshot()) {
                    throw e;
                }
                String failed = range.snapshot().key();
                range = range.fromEarlierSnapshot().orElseThrow(() -> e);
                printError("warning: " + failed + " does not restore, falling back to " + range.snapshot() + ": "
                        + e.getMessage());
            }
        }
    }

    private Outcome restoreFrom(
            Callable<InputStream> source, boolean isRereadable, NodeConfig config, VariantCheck.Chosen chosen)
            throws Exception {
        JarFallback.Attempt<Outcome, Exception> attempt =
                jars -> restoreWith(jars, source, isRereadable, config, chosen);
        if (fixedJar != null) {
            return attempt.run(JarFallback.replacingWith(ReplaceJarCommand.open(fixedJar, config)));
        }
        return isRereadable ? JarFallback.run(chosen.all(), attempt) : attempt.run(JarFallback.ofPipe());
    }

    private Outcome restoreWith(
            JarFallback jars,
            Callable<InputStream> source,
            boolean isRereadable,
            NodeConfig config,
            VariantCheck.Chosen chosen)
            throws Exception {
        return VariantFallback.run(isRereadable ? chosen.full() : chosen.full().subList(0, 1), variants -> {
            Restore restore = new Restore(config, configFile.toString(), variants.get(0), chosen.shadows(), until)
                    .checkingWith(chosen.full())
                    .choosingJars(jars);
            if (isRereadable) {
                restore.rereading(() -> new BufferedInputStream(source.call(), BUFFER_BYTES));
            }
            ByteProgress progress = new ByteProgress(err(), "read", System::nanoTime);
            try (InputStream backup = new BufferedInputStream(progress.of(source.call()), BUFFER_BYTES)) {
                Restored restored = restore.run(backup, Path.of(file));
                return new Outcome(restored, restore.isStateChecked());
            }
        });
    }

    private void report(NodeConfig config, Restored restored) {
        HexFormat hex = HexFormat.of();
        print(config.node() + " of group " + config.group() + " has the state of group "
                + restored.origin().group() + ": sequence=" + restored.sequence() + ", time="
                + Instant.ofEpochSecond(0, restored.timestampNanos()) + ", digest="
                + hex.toHexDigits(restored.digest()));
        if (config.members().size() > 1) {
            print(
                    "Before starting it, repeat this restore on at least a majority of the nodes. All must report the same digest, and the group id "
                            + hex.toHexDigits(restored.identity()) + ".");
        }
        if (CallsAdvice.applies(config)) {
            print(
                    "Unless this is a drill, give the new group name and addresses to its peers, in their keys 'shards' or 'calls'. "
                            + CallsAdvice.TEXT);
        }
    }
}
