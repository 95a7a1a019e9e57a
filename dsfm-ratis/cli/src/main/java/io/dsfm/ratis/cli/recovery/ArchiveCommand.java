package io.dsfm.ratis.cli.recovery;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.Dsfm;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.DurationConverter;
import io.dsfm.ratis.cli.common.ShutdownHook;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.SubscriberCommand;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.network.http.HttpPort;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.archiver.Archiver;
import io.dsfm.ratis.stored.archiver.ArchiverException;
import io.dsfm.ratis.stored.archiver.ArchiverException.Kind;
import io.dsfm.ratis.stored.archiver.RestoreTester;
import io.dsfm.ratis.stored.archiver.SnapshotPolicy;
import io.dsfm.ratis.stored.backup.ByteRate;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "archive",
        description = {
            "Streams the group's log, snapshots and jars to a directory or to S3.",
            "Runs until it is stopped, and resumes after outages of the store or the group. Start a second archiver for availability: the one that starts last is active, and the other stands by.",
            "Exits with 8 if the archive has another history, as after a restore or a reverted disk. With --deadline, exits with 4 if it cannot start in that time."
        })
public final class ArchiveCommand extends SubscriberCommand {

    private static final Duration INTERVAL = Duration.ofHours(6);
    /** History is deleted up to a snapshot, so it outlives {@code --retain} by up to one interval. */
    private static final int SNAPSHOTS_PER_RETENTION = 4;

    @Parameters(paramLabel = "ARCHIVE", description = "A directory, or s3://BUCKET/PREFIX.")
    private String location;

    @Option(
            names = "--retain",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Delete history that no restore within this time needs, such as 30d (default: keep all).")
    private @Nullable Duration retain;

    @Option(
            names = "--snapshot-every",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Add a snapshot at least this often (default: 6h, or a quarter of --retain if that is less).")
    private @Nullable Duration interval;

    @Option(names = "--snapshot", description = "Add a new snapshot at the start.")
    private boolean isSnapshotForced;

    @Option(
            names = "--rate",
            paramLabel = "SIZE",
            defaultValue = "25MiB",
            converter = ByteRateConverter.class,
            description = "The maximum bytes per second for snapshots; 0 for no limit (default: ${DEFAULT-VALUE}).")
    private ByteRate rate;

    @Option(
            names = "--test-every",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description =
                    "Test a restore to the end this often, such as 1d. It runs the archive's jars in another process (default: never).")
    private @Nullable Duration testInterval;

    @Option(names = "--once", description = "Exit when the archive has caught up.")
    private boolean isOnce;

    @Override
    public Integer call() throws Exception {
        try {
            archive(Archive.open(location));
            return ExitCode.OK.code();
        } catch (ArchiverException e) {
            throw new CommandException(exitCode(e.kind()), String.valueOf(e.getMessage()), e);
        }
    }

    private void archive(Archive archive) throws Exception {
        RestoreTester tester = tester(archive);
        List<HostPort> nodes = group.nodes().stream().map(NodeAddress::address).toList();
        SnapshotPolicy policy = new SnapshotPolicy(snapshotInterval(), retain, rate, isSnapshotForced);
        Archiver archiver = new Archiver(archive, group.connector(), nodes, group.groupId(), policy, tester);
        ArchivePages pages = new ArchivePages(archive, archiver, tester);
        HttpPort port = listen(pages::metrics, pages::readiness);
        ShutdownHook shutdown = isOnce ? null : stopOnSignal(archiver::stop, archiver::progress);
        try (port;
                shutdown) {
            archiver.run(isOnce, isOnce ? group.deadline() : givenDeadline());
        }
        if (isOnce) {
            if (tester != null) {
                testOnce(tester);
            }
            print(location + " has caught up: " + archiver.progress());
        }
    }

    private Duration snapshotInterval() {
        if (interval != null) {
            return interval;
        }
        if (retain == null) {
            return INTERVAL;
        }
        return Collections.min(List.of(INTERVAL, retain.dividedBy(SNAPSHOTS_PER_RETENTION)));
    }

    private @Nullable RestoreTester tester(Archive archive) {
        if (testInterval == null) {
            return null;
        }
        RestoreTester.Program verify = new RestoreTester.Program(
                List.of(Dsfm.class.getName(), "verify", "--replay", "--latest", archive.toString()),
                Map.of(ExitCode.DAMAGED_DATA.code(), Kind.DAMAGED, ExitCode.DIVERGENCE.code(), Kind.DIVERGENCE));
        return new RestoreTester(archive, testInterval, verify, environment().getOrDefault("DSFM_JAVA_OPTS", ""));
    }

    private void testOnce(RestoreTester tester) throws Exception {
        boolean hasTested = tester.step(true);
        if (!hasTested) {
            printError("no restore was tested, because the last test passed " + Math.round(tester.ageSeconds())
                    + " s ago");
        }
    }

    private static ExitCode exitCode(Kind kind) {
        return switch (kind) {
            case OTHER_HISTORY -> ExitCode.OTHER_HISTORY;
            case DAMAGED -> ExitCode.DAMAGED_DATA;
            case DIVERGENCE -> ExitCode.DIVERGENCE;
            case NOT_PERMITTED -> ExitCode.NOT_PERMITTED;
            case UNREACHABLE -> ExitCode.UNREACHABLE;
            case FAILED -> ExitCode.FAILED;
        };
    }
}
