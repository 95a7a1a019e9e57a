package io.dsfm.maelstrom.harness;

import io.dsfm.maelstrom.harness.net.NetworkOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Writes the shell command that repeats a run, from any directory. Process scheduling is not reproducible. The script
 * {@code maelstrom/run} does the same for runs under Maelstrom.
 */
final class RepeatCommand {

    private static final Set<String> JVM_VARIABLES = Set.of("JAVA_HOME", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS");
    /** The harness replaces any inherited value of these variables. */
    private static final Set<String> REPLACED_VARIABLES =
            Set.of("DSFM_RELEASE", "DSFM_WORKLOAD", "DSFM_MAELSTROM_DATA", "DSFM_CLOCK_OFFSET_MILLIS");

    /** {@code dsfm maelstrom} sets the variables with this prefix. One has its own command line, quoted for a shell. */
    private static final String PROJECT_PREFIX = "DSFM_PROJECT_";

    private static final Pattern NEEDS_NO_QUOTES = Pattern.compile("[\\w./,:+-]+");

    private RepeatCommand() {}

    /** {@code environment} holds the variables that the run's nodes get, apart from those that follow from the options. */
    static String of(RunOptions options, boolean isChecked, Map<String, String> environment) {
        List<String> words = new ArrayList<>();
        new TreeMap<>(environment).forEach((name, value) -> {
            if (shapesRun(name) && !value.isEmpty()) {
                words.add(name + "=" + quote(value));
            }
        });
        String projectCommand = environment.get(PROJECT_PREFIX + "COMMAND");
        String script = quote(System.getProperty("dsfm.maelstrom.run", "maelstrom/run"));
        words.add(projectCommand == null ? script : projectCommand);
        words.add("--builtin");
        words.add(options.workload());
        Map<String, Object> values = values(options);
        if (projectCommand == null) {
            values.put("--bin", options.binary().toAbsolutePath());
            values.put("--store", options.store().toAbsolutePath());
        }
        values.forEach((name, value) -> words.add(name + " " + quote(value.toString())));
        if (!isChecked) {
            words.add("--no-check");
        }
        return String.join(" ", words);
    }

    /** No node reads a password, and the command ends up in reports that are passed on. */
    private static boolean shapesRun(String variable) {
        if (REPLACED_VARIABLES.contains(variable)
                || variable.startsWith(PROJECT_PREFIX)
                || variable.contains("PASSWORD")) {
            return false;
        }
        return variable.matches("DSFM_\\w+") || JVM_VARIABLES.contains(variable);
    }

    private static Map<String, Object> values(RunOptions options) {
        NetworkOptions network = options.network();
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("--node-count", options.nodeCount());
        values.put("--concurrency", options.concurrency());
        values.put("--rate", options.ratePerSecond());
        values.put("--time-limit", options.timeLimit().toMillis() / 1000.0);
        values.put("--latency", network.latency().meanMillis());
        values.put("--latency-dist", network.latency().shape().name().toLowerCase(Locale.ROOT));
        values.put("--loss", network.loss());
        values.put("--duplication", network.duplication());
        values.put("--reordering", network.reordering());
        values.put("--nemesis", options.faultNames());
        values.put("--nemesis-interval", options.faultInterval().toMillis() / 1000.0);
        values.put("--release", options.release());
        values.put("--min-ok", options.minimumOk());
        values.put("--seed", options.seed());
        return values;
    }

    private static String quote(String word) {
        return NEEDS_NO_QUOTES.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
