package io.dsfm.ratis.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The list of commands in {@code dsfm --help}, grouped by task. */
final class CommandList {
    private record Task(String heading, String... commands) {}

    private static final List<Task> TASKS = List.of(
            new Task("Get started", "demo", "new", "help"),
            new Task("Develop and test", "dev", "check", "maelstrom", "bench", "update", "libraries"),
            new Task("Use a group", "submit", "query", "tail", "table", "export"),
            new Task(
                    "Run a group",
                    "node",
                    "bootstrap",
                    "status",
                    "member",
                    "transfer",
                    "safe-to-stop",
                    "snapshot",
                    "calls",
                    "prepare"),
            new Task("Upgrade", "impact", "deploy", "differences", "activate", "replace-jar"),
            new Task("Back up and restore", "backup", "archive", "verify", "restore"),
            new Task("Investigate and repair", "history", "replay", "dispute", "skip", "recover", "force-recovery"));

    private CommandList() {}

    static void install(CommandLine program) {
        program.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        program.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandList::render);
    }

    private static String render(Help help) {
        Map<String, Help> others = new LinkedHashMap<>(help.subcommands());
        StringBuilder text = new StringBuilder();
        for (Task task : TASKS) {
            Map<String, Help> commands = new LinkedHashMap<>();
            for (String name : task.commands()) {
                if (others.containsKey(name)) {
                    commands.put(name, others.remove(name));
                }
            }
            text.append(section(help, task.heading(), commands));
        }
        return text + section(help, "Other commands", others);
    }

    private static String section(Help help, String heading, Map<String, Help> commands) {
        return commands.isEmpty() ? "" : help.createHeading("%n%s:%n", heading) + help.commandList(commands);
    }
}
