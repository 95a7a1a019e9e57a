package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Upgrades the nodes of a ledger service from an earlier version to this build, under a {@link KeyedLoad}. In both mixed
 * groups, an old and a new node each lead, and the leader is killed. Once the group is restored from a backup, it
 * refuses a version that does not know about restores.
 *
 * <p>The service's jar keeps the earlier version's service library throughout, as a user's jar would. {@link UpgradingDsfmIT}
 * follows the manual's steps.
 */
@Tag("compatibility")
@Tag("extended")
@Timeout(900)
final class ServiceRollingUpgradeIT {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "5e7dcb03, dsfm-ratis/package, true",
        "ca30b800, dsfm-ratis/dist/package, false",
        "743c7c54, dsfm-ratis/dist/package, false",
        "d0e16dbd, dsfm-ratis/dist/package, false"
    })
    void keepsEveryTransferAndKeyThroughAnUpgradeFrom(String commit, String module, boolean predatesEras)
            throws Exception {
        Path earlier = EarlierBuild.of(commit, directory);
        Path current = Installation.home();
        Path serviceLibrary = Workspace.jars(earlier.resolve(module + "/target/lib/api"), "dsfm-service-\\d.*")
                .get(0);
        LedgerJars jars = new LedgerJars(directory.resolve("build"), LedgerProject.PACKAGE, earlier, serviceLibrary);
        try (LedgerProject project = new LedgerProject(directory, earlier, jars)) {
            for (int node : LedgerProject.NODES) {
                project.start(node, earlier);
            }
            project.awaitServing();
            TransferBook book = new TransferBook(project);
            try (KeyedLoad load = new KeyedLoad(project, book)) {
                load.awaitProgress();
                for (int node : LedgerProject.NODES) {
                    project.snapshot(node); // the earlier version stores keys both in a snapshot and in the log
                }
                lead(project, load, 1);

                project.stop(1);
                restart(project, load, 1, current);
                lead(project, load, 1);
                project.kill(1); // two old nodes take over from a new one
                restart(project, load, 1, current);
                lead(project, load, 2);

                project.kill(2); // the election needs an old and a new node, and the new version recovers the old log
                restart(project, load, 2, current);
                lead(project, load, 2);
                project.kill(2);
                restart(project, load, 2, current);
                lead(project, load, 3);

                project.stop(3);
                restart(project, load, 3, current);
                lead(project, load, 3);

                project.stop(2);
                restart(project, load, 2, earlier); // the group has used no new feature, so a node may go back
                load.finish();
            }
            book.audit();
            if (predatesEras) {
                project.kill(2); // the backup must come from a new node
                assertIdsJumpAfterARestore(project, current);
                assertRestoredGroupRefuses(project, earlier, current);
            }
        }
    }

    private static void assertIdsJumpAfterARestore(LedgerProject project, Path home) throws Exception {
        String dsfm = launcherOf(home);
        project.shell(dsfm + "backup b --deadline 2m --config n1.yaml").finish();
        project.close();
        project.shell("rm -r data; sed -i 's/^group:.*/group: restored/' n?.yaml")
                .finish();
        for (int node : List.of(1, 2)) {
            project.shell(dsfm + "restore b --config n" + node + ".yaml").finish();
            project.start(node, home);
        }
        String later = "TransferLater '{\"transfer\": {\"from\": 1, \"to\": 2, \"cents\": 1}, \"seconds\": 9}'";
        assertThat(project.shell(dsfm + "submit --deadline 2m --config n1.yaml " + later)
                        .finish())
                .containsPattern("timer\\D+\\d{16}");
    }

    /** The earlier version would execute the restored group's log without the jump of the ids. */
    private static void assertRestoredGroupRefuses(LedgerProject project, Path earlier, Path current) throws Exception {
        String dsfm = launcherOf(current);
        String refusal = "feature level too low: node=n3, featureLevel=1, required=4; the group was restored";
        project.start(3, earlier);

        String status = dsfm + "status --config n1.yaml || true";
        project.await(
                "the status shows the refusal, as n3 sees it",
                () -> project.shell(status).finish().contains("n1 rejects this node: " + refusal));
        assertThat(project.shell(status).finish())
                .containsPattern("n1 at \\S+ " + refusal)
                .contains("node n3 has no data and does not vote");
        // This command's own output file is among the logs, so sort holds the output back until all are read.
        assertThat(project.shell("cat output*.log | grep WARN | sort").finish())
                .containsPattern("closing a connection to the Raft port: .*" + refusal);

        project.shell(dsfm + "member remove n3 --deadline 2m --config n1.yaml").finish();
        String addresses = project.withFreePorts("--raft-address 127.0.0.1:7103 --client-address 127.0.0.1:8103");
        assertThat(project.shell("! " + dsfm + "member add n3 " + addresses + " --deadline 2m --config n1.yaml")
                        .finish())
                .contains("the membership is unchanged", refusal);
    }

    /** Returns the start of a shell command that runs the DSFM in {@code home}. */
    private static String launcherOf(Path home) {
        return "DSFM_HOME='" + home + "' DSFM_CACHE='" + Installation.cacheOf(home) + "' ./dsfm ";
    }

    private static void lead(LedgerProject project, KeyedLoad load, int node) throws Exception {
        project.transferLeadership(node);
        load.awaitProgress();
    }

    /** Requires that the other two nodes serve on their own, and then starts this one. */
    private static void restart(LedgerProject project, KeyedLoad load, int node, Path home) throws Exception {
        load.awaitProgress();
        project.start(node, home);
        load.awaitServing();
    }
}
