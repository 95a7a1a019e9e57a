package io.dsfm.ratis.cli.upgrade;

import io.dsfm.ratis.application.jar.Fingerprint;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.proto.DeployReply;
import java.io.Console;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dsfm deploy}: takes a running group to the version in a jar, or back. */
@Command(
        name = "deploy",
        description = {
            "Sends a jar to every node, runs it as a shadow, and activates it when told to.",
            "Shows the differences and runs the checks of 'dsfm activate'. Then it asks on a terminal; otherwise the shadow keeps running unless --activate is given. It is safe to interrupt and to repeat. The nodes need 'deploy: on'.",
            "With --shards, every shard must pass the checks before the first one switches."
        })
public final class DeployCommand extends SwitchCommand {

    @Parameters(arity = "0..1", paramLabel = "JAR", description = "The application, with its dependencies.")
    private @Nullable Path file;

    @Option(names = "--activate", description = "Activate the version without asking, if it passes the checks.")
    private boolean activates;

    @Option(names = "--no-shadow", description = "Do not compare the versions. The other checks still apply.")
    private boolean isWithoutShadow;

    @Option(names = "--rollback", description = "Go back to the version that ran before the last upgrade.")
    private boolean isRollback;

    @Option(names = "--abandon", description = "Stop the shadow of a jar that was not activated, and delete the jar.")
    private boolean isAbandon;

    @Override
    public Integer call() throws Exception {
        int actions = Collections.frequency(List.of(file != null, isRollback, isAbandon), true);
        boolean hasStrayOption = isAbandon && (isDryRun || activates);
        if (actions != 1 || hasStrayOption) {
            throw usageError(
                    "accepted: exactly one of JAR, --rollback and --abandon; --abandon takes no --activate or --dry-run");
        }
        if (file != null && Fingerprint.ofContent(file) == 0) {
            throw CommandException.usage((Files.exists(file) ? "not a readable jar: " : "no such file: ") + file);
        }
        if (group.coversAllShards()) {
            actOnShards();
        } else {
            actOnGroup();
        }
        return ExitCode.OK.code();
    }

    private void actOnShards() throws Exception {
        ShardDeploy shards = ShardDeploy.connect(this);
        if (file != null) {
            shards.deploy(file, isWithoutShadow, version -> !isDryRun && (activates || isConfirmed(version)));
        } else if (isRollback) {
            shards.rollBack();
        } else {
            shards.abandon();
        }
    }

    private void actOnGroup() throws Exception {
        GroupDeploy steps = new GroupDeploy(this, group);
        steps.connect();
        if (file != null) {
            deploy(steps, file);
        } else if (isRollback) {
            rollBack(steps.versions());
        } else {
            steps.abandon();
        }
    }

    private void rollBack(DeployReply leader) throws Exception {
        int previous = leader.getPreviousVersion();
        if (previous == 0) {
            throw CommandException.failed("nothing to roll back: no deployed jar has been activated");
        } else if (previous > leader.getActiveVersion()) {
            print("the group has already gone back from version " + previous + " to " + leader.getActiveVersion()
                    + "; to go further, deploy the earlier jar");
        } else {
            new VersionSwitch(this, group).run(previous, null, isDryRun);
        }
    }

    private void deploy(GroupDeploy steps, Path jar) throws Exception {
        DeployReply staged = steps.stage(jar, isWithoutShadow).orElse(null);
        if (staged == null) {
            return;
        }
        if (!isWithoutShadow) {
            steps.compare(staged.getVersion());
        }
        VersionSwitch change = new VersionSwitch(this, group);
        boolean isTrialOnly = isDryRun || !activates;
        try {
            change.run(staged.getVersion(), staged.getJar(), isTrialOnly);
        } catch (CommandException e) {
            throw new CommandException(
                    e.exitCode(),
                    e.getMessage() + System.lineSeparator()
                            + "Repeat the command, deploy a corrected jar, or cancel with 'dsfm deploy --abandon'.",
                    e);
        }
        boolean mayAsk = !isDryRun && !activates;
        if (mayAsk && isConfirmed(staged.getVersion())) {
            change.run(staged.getVersion(), staged.getJar(), false);
        } else if (isTrialOnly) {
            print((isWithoutShadow ? "" : "The shadow keeps running; 'dsfm differences' shows its findings. ")
                    + "Activate it with 'dsfm deploy " + jar + " --activate', or cancel with 'dsfm deploy --abandon'.");
        }
    }

    /** Asks the operator, if there is a terminal. */
    @SuppressWarnings("SystemConsoleNull")
    private static boolean isConfirmed(int version) throws ReflectiveOperationException {
        Console console = System.console();
        if (console == null || !isTerminal(console)) {
            return false;
        }
        String answer = console.readLine("Activate version %d? [y/N] ", version);
        return answer != null && answer.strip().matches("(?i)y|yes");
    }

    /** Java 22 to 24 also have a console without a terminal, and a method that says so. */
    private static boolean isTerminal(Console console) throws ReflectiveOperationException {
        return Runtime.version().feature() < 22
                || (boolean) Console.class.getMethod("isTerminal").invoke(console);
    }
}
