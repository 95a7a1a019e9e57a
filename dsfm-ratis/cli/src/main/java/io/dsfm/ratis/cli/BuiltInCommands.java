package io.dsfm.ratis.cli;

import io.dsfm.ratis.cli.call.QueryCommand;
import io.dsfm.ratis.cli.call.SubmitCommand;
import io.dsfm.ratis.cli.call.TailCommand;
import io.dsfm.ratis.cli.data.HistoryCommand;
import io.dsfm.ratis.cli.data.ImpactCommand;
import io.dsfm.ratis.cli.data.ReplayCommand;
import io.dsfm.ratis.cli.data.TableCommand;
import io.dsfm.ratis.cli.group.BootstrapCommand;
import io.dsfm.ratis.cli.group.DisputeCommand;
import io.dsfm.ratis.cli.group.MemberCommand;
import io.dsfm.ratis.cli.group.SafeToStopCommand;
import io.dsfm.ratis.cli.group.SkipCommand;
import io.dsfm.ratis.cli.group.SnapshotCommand;
import io.dsfm.ratis.cli.group.StatusCommand;
import io.dsfm.ratis.cli.group.TransferCommand;
import io.dsfm.ratis.cli.node.NodeCommand;
import io.dsfm.ratis.cli.node.PrepareCommand;
import io.dsfm.ratis.cli.node.WarmUpCommand;
import io.dsfm.ratis.cli.pairs.CallsCommand;
import io.dsfm.ratis.cli.project.DevCommand;
import io.dsfm.ratis.cli.project.LibrariesCommand;
import io.dsfm.ratis.cli.project.NewCommand;
import io.dsfm.ratis.cli.project.UpdateCommand;
import io.dsfm.ratis.cli.recovery.ArchiveCommand;
import io.dsfm.ratis.cli.recovery.BackupCommand;
import io.dsfm.ratis.cli.recovery.ForceRecoveryCommand;
import io.dsfm.ratis.cli.recovery.RecoverCommand;
import io.dsfm.ratis.cli.recovery.ReplaceJarCommand;
import io.dsfm.ratis.cli.recovery.RestoreCommand;
import io.dsfm.ratis.cli.recovery.VerifyCommand;
import io.dsfm.ratis.cli.upgrade.ActivateCommand;
import io.dsfm.ratis.cli.upgrade.DeployCommand;
import io.dsfm.ratis.cli.upgrade.DifferencesCommand;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;

/** The built-in commands. {@link CommandList} has their places in the help text. */
final class BuiltInCommands {

    private static final Map<String, Class<?>> BY_NAME = new LinkedHashMap<>();

    static {
        BY_NAME.put("node", NodeCommand.class);
        BY_NAME.put("bootstrap", BootstrapCommand.class);
        BY_NAME.put("submit", SubmitCommand.class);
        BY_NAME.put("query", QueryCommand.class);
        BY_NAME.put("tail", TailCommand.class);
        BY_NAME.put("table", TableCommand.class);
        BY_NAME.put("history", HistoryCommand.class);
        BY_NAME.put("impact", ImpactCommand.class);
        BY_NAME.put("status", StatusCommand.class);
        BY_NAME.put("differences", DifferencesCommand.class);
        BY_NAME.put("activate", ActivateCommand.class);
        BY_NAME.put("deploy", DeployCommand.class);
        BY_NAME.put("snapshot", SnapshotCommand.class);
        BY_NAME.put("transfer", TransferCommand.class);
        BY_NAME.put("safe-to-stop", SafeToStopCommand.class);
        BY_NAME.put("dispute", DisputeCommand.class);
        BY_NAME.put("skip", SkipCommand.class);
        BY_NAME.put("calls", CallsCommand.class);
        BY_NAME.put("member", MemberCommand.class);
        BY_NAME.put("replay", ReplayCommand.class);
        BY_NAME.put("backup", BackupCommand.class);
        BY_NAME.put("archive", ArchiveCommand.class);
        BY_NAME.put("restore", RestoreCommand.class);
        BY_NAME.put("recover", RecoverCommand.class);
        BY_NAME.put("force-recovery", ForceRecoveryCommand.class);
        BY_NAME.put("replace-jar", ReplaceJarCommand.class);
        BY_NAME.put("verify", VerifyCommand.class);
        BY_NAME.put("prepare", PrepareCommand.class);
        BY_NAME.put(WarmUpCommand.NAME, WarmUpCommand.class);
        BY_NAME.put("new", NewCommand.class);
        BY_NAME.put("update", UpdateCommand.class);
        BY_NAME.put("libraries", LibrariesCommand.class);
        BY_NAME.put("dev", DevCommand.class);
    }

    private BuiltInCommands() {}

    /** Whether this is a built-in command that runs without the others. */
    static boolean has(String name) {
        return BY_NAME.containsKey(name);
    }

    static void addTo(CommandLine program, String name) {
        program.addSubcommand(name, BY_NAME.get(name));
    }

    /** Adds every command whose name is still free. */
    static void addMissingTo(CommandLine program) {
        Map<String, Object> all = new LinkedHashMap<>(BY_NAME);
        all.put("generate-completion", new GenerateCompletion());
        all.put("help", new CommandLine.HelpCommand());
        all.keySet().removeAll(program.getSubcommands().keySet());
        all.forEach(program::addSubcommand);
    }
}
