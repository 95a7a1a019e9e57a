package io.dsfm.ratis.cli.recovery;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ConfigOverrides;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.cli.common.OutputFile;
import io.dsfm.ratis.cli.common.OutputTarget;
import io.dsfm.ratis.cli.common.TextTable;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.PathText;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.stored.backup.RecoverableData;
import io.dsfm.ratis.stored.directory.AbandonedData;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.directory.StoppedDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "recover",
        description = {
            "Recovers data from a group that has permanently lost its quorum.",
            "Stop all nodes first. The command compares the surviving data directories and reports what may be lost.",
            "With --accept-loss, it writes a backup of the most up-to-date directory and marks all directories as abandoned, so that no node starts on them. Then create a new group from the backup with 'dsfm restore'."
        })
public final class RecoverCommand extends DsfmCommand {

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "Examine the data directory in this node configuration.")
    private @Nullable Path configFile;

    @Mixin
    private ConfigOverrides overrides;

    @Parameters(
            arity = "0..*",
            paramLabel = "DIRECTORY",
            description = "Further data directories of the group's nodes, or copies of them.")
    private List<Path> directories = new ArrayList<>();

    @Option(
            names = "--accept-loss",
            paramLabel = "FILE",
            description = "Accept the possible loss, and write a backup of the surviving data to FILE.")
    private @Nullable String target;

    private record Unusable(Path directory, Exception why) {}

    @Override
    public Integer call() throws Exception {
        List<StoppedDirectory> held = new ArrayList<>();
        try {
            Set<Path> all = directories();
            for (Path directory : all) {
                held.add(hold(directory));
            }
            compare(all);
            return ExitCode.OK.code();
        } finally {
            for (StoppedDirectory directory : held) {
                directory.close();
            }
        }
    }

    private void compare(Set<Path> all) throws Exception {
        List<RecoverableData> found = new ArrayList<>();
        List<Unusable> unusable = new ArrayList<>();
        for (Path directory : all) {
            try {
                found.add(RecoverableData.of(directory));
            } catch (IOException | DamagedDataException e) {
                unusable.add(new Unusable(directory, e));
            }
        }
        if (found.isEmpty()) {
            throw nothingLeft(unusable);
        }
        requireOneGroup(found);
        RecoverableData best =
                found.stream().max(Comparator.comparing(RecoverableData::last)).orElseThrow();
        table(found, unusable).forEach(this::print);
        found.stream()
                .filter(data -> !data.damage().isEmpty())
                .forEach(data -> print("Damaged after the last entry: " + data.damage()));
        unusable.forEach(each -> print(
                "No usable data in " + each.directory() + ": " + each.why().getMessage()));
        LossAssessment loss = LossAssessment.of(found, best);
        print(loss.describe());
        reportAbandoned(all);
        if (target != null) {
            List<Unusable> unmarked = write(best, target, all);
            print(target + " holds the data of " + best.owner().node()
                    + ". Create a new group from it with 'dsfm restore'. No node can start on the old data any more"
                    + (unmarked.isEmpty() ? "." : ", except for these directories:"));
            unmarked.forEach(each -> print("WARNING: " + each.directory()
                    + " cannot be marked as abandoned. Never start a node on it: " + each.why()));
        } else if (!loss.isMajority()) {
            print("To create a new group from the data of " + best.owner().node()
                    + ", run this again with --accept-loss FILE.");
        }
    }

    private void reportAbandoned(Set<Path> all) {
        for (Path directory : all) {
            if (Files.exists(directory.resolve(AbandonedData.FILE))) {
                String found;
                try {
                    found = AbandonedData.describe(directory);
                } catch (IOException e) {
                    found = e.toString();
                }
                print("No node can start on " + directory + ": " + found + "; " + AbandonedData.remedy(directory));
            }
        }
    }

    private static Exception nothingLeft(List<Unusable> unusable) {
        Unusable first = unusable.get(0);
        if (unusable.size() == 1 && first.why() instanceof DamagedDataException damaged) {
            return damaged;
        }
        ExitCode code = first.why() instanceof DamagedDataException ? ExitCode.DAMAGED_DATA : ExitCode.FAILED;
        String reasons = unusable.stream()
                .map(each -> "no usable data: directory=" + each.directory() + ", " + each.why())
                .collect(Collectors.joining("\n"));
        return new CommandException(code, reasons, first.why());
    }

    private Set<Path> directories() throws Exception {
        List<Path> given = new ArrayList<>(directories);
        NodeConfig config = overrides.readIfGiven(configFile);
        if (config != null) {
            given.add(0, config.dataDirectory());
        }
        Set<Path> all = new LinkedHashSet<>();
        given.forEach(directory -> all.add(directory.toAbsolutePath().normalize()));
        if (all.isEmpty()) {
            throw usageError("no data directory specified: use --config FILE or DIRECTORY...");
        }
        return all;
    }

    /** Locks a directory, so that no node starts on it meanwhile. */
    static StoppedDirectory hold(Path directory) throws CommandException {
        if (!Files.exists(directory.resolve(DataIdentity.FILE))) {
            throw CommandException.usage("not a node's data directory or a complete copy of one: found " + directory);
        }
        try {
            return StoppedDirectory.hold(directory)
                    .orElseThrow(() -> CommandException.usage(
                            "a node is running on this directory; stop all nodes first: found " + directory));
        } catch (IOException e) {
            throw CommandException.failed("the data cannot be read: directory=" + directory + ", " + e, e);
        }
    }

    private static void requireOneGroup(List<RecoverableData> found) throws CommandException {
        RecoverableData first = found.get(0);
        for (RecoverableData other : found) {
            boolean isSame = other.owner().group().equals(first.owner().group())
                    && JoinState.isSameGroup(
                            other.joinState().identity(), first.joinState().identity());
            if (!isSame) {
                throw CommandException.usage("the directories belong to different groups: " + first.directory()
                        + " and " + other.directory());
            }
        }
    }

    private static List<String> table(List<RecoverableData> found, List<Unusable> unusable) {
        TextTable table = new TextTable("node", ">last entry", ">term", "time", ">last released", "directory");
        for (RecoverableData data : found) {
            EntryId last = data.last();
            table.add(
                    data.owner().node(),
                    last.index(),
                    last.term(),
                    time(data),
                    data.releasedSequence(),
                    data.directory());
        }
        unusable.forEach(each -> table.add("unusable", "-", "-", "-", "-", each.directory()));
        return table.lines();
    }

    static Instant time(RecoverableData data) {
        return Instant.ofEpochSecond(0, data.timestampNanos()).truncatedTo(ChronoUnit.MILLIS);
    }

    /**
     * Writes the backup. It gets its final name only after the old data is marked, because otherwise a new group could
     * run beside the old one.
     *
     * @return the directories that could not be marked, for example on a read-only mount
     */
    private List<Unusable> write(RecoverableData best, String target, Set<Path> all) throws Exception {
        List<Unusable> unmarked = new ArrayList<>();
        boolean isMarked = false;
        try {
            Path path = PathText.onCommandLine(target);
            OutputTarget resolved = OutputTarget.of(path);
            if (resolved.isStandardOutput() || resolved.path().equals(Path.of("/dev/null"))) {
                throw CommandException.usage(
                        "--accept-loss: found " + target
                                + ", where the backup would be unusable; accepted: a file or a pipe other than standard output");
            }
            try (OutputFile file = OutputFile.openPrivate(resolved)) {
                best.backUp(file.out());
                file.out().flush(); // before marking, so that a full disk leaves nothing marked
                isMarked = true;
                for (Path directory : all) {
                    try {
                        AbandonedData.mark(directory, path);
                    } catch (IOException e) {
                        unmarked.add(new Unusable(directory, e));
                    }
                    RootWarning.print(directory, err());
                }
                file.finish();
            }
            return unmarked;
        } catch (IOException | InvalidPathException e) {
            String marked = "; the old data is already marked as abandoned: run the command again, or delete the file '"
                    + AbandonedData.FILE + "' in each directory";
            throw CommandException.failed(
                    "the backup cannot be written: file=" + target + ", " + e + (isMarked ? marked : ""), e);
        }
    }
}
