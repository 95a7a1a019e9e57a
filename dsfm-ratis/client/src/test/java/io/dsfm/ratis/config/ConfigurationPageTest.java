package io.dsfm.ratis.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dsfm.ratis.config.ConfigException.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The tables of docs/reference/configuration.md have every key of a node's file, with the default and the range that the reader has. */
final class ConfigurationPageTest {

    private static final Path PAGE = Path.of("../../docs/reference/configuration.md");
    private static final Path FILE = Path.of("/etc/dsfm/n1.yaml");
    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| `([a-z.-]+)` \\| `?([^|`]+)`? \\| ([^|]+) \\| [^|]+ \\|$");
    private static final Pattern BLOCK = Pattern.compile("(?s)```yaml\\n(.*?)```");
    private static final String REQUIRED = "required";
    private static final String OFF = "none";
    private static final String UNKNOWN = "no-such-key";
    /** Keys whose values are lists of sections. */
    private static final Set<String> LISTS = Set.of("members", "permissions", "shards", "calls");

    /** Defines a term that the tables use for a recurring range. */
    private static final Pattern TERM = Pattern.compile("(?m)^- An? (\\*[a-z ]+\\*) is (.+)\\.$");

    /** What the page says of a key. */
    private record Row(String standard, String accepted) {}

    @Test
    void hasEveryKeyAndNoOther() throws IOException {
        List<String> known = new ArrayList<>();
        for (String key : knownBeside("")) {
            List<String> below = knownBeside(key + ".");
            below.forEach(inner -> known.add(key + "." + inner));
            if (below.isEmpty() || LISTS.contains(key)) {
                known.add(key);
            }
        }

        assertThat(known).hasSizeGreaterThan(40);
        assertThat(rows().keySet()).containsExactlyInAnyOrderElementsOf(known);
    }

    @Test
    void hasEveryKeyOfAnInstance() throws IOException {
        String page = Files.readString(PAGE);
        List<Problem> problems =
                problems("variants: [{variant: a, " + UNKNOWN + ": 1, process: {" + UNKNOWN + ": 1}}]\n").stream()
                        .filter(problem -> problem.key().endsWith(UNKNOWN))
                        .toList();

        assertThat(problems).hasSize(2);
        for (Problem problem : problems) {
            String section = problem.key().replace("[0]", "").replace(UNKNOWN, "");
            assertThat(problem.accepted().split(", "))
                    .hasSizeGreaterThan(3)
                    .allSatisfy(key -> assertThat(page).contains("| `" + section + key + "` |"));
        }
    }

    @Test
    void saysWhatIsAccepted() throws IOException {
        rows().forEach((key, row) -> assertThat(problem(key, "{}").accepted())
                .as(key)
                .containsPattern("(^|from |each )" + Pattern.quote(row.accepted()) + "($|, )"));
    }

    @Test
    void saysTheDefaults() throws IOException, ConfigException {
        Map<String, String> defaults = defaults();
        rows().forEach((key, row) -> {
            if (row.standard().equals(REQUIRED)) {
                assertThat(problem(key, "").found()).as(key).isEqualTo("is missing");
            } else {
                // What is off by default is not in the file.
                assertThat(defaults.getOrDefault(key, OFF)).as(key).isEqualTo(row.standard());
            }
        });
    }

    @Test
    void beginsWithAFileThatIsRead() throws IOException, ConfigException {
        assertThat(NodeConfigReader.parse(example(), FILE).members()).hasSize(3);
    }

    private static Map<String, Row> rows() throws IOException {
        Map<String, Row> rows = new LinkedHashMap<>();
        String page = Files.readString(PAGE);
        Matcher term = TERM.matcher(page);
        while (term.find()) {
            page = page.replace(term.group(1), term.group(2));
        }
        Matcher row = ROW.matcher(page);
        while (row.find()) {
            assertThat(rows.put(row.group(1), new Row(row.group(2), row.group(3))))
                    .as(row.group(1))
                    .isNull();
        }
        return rows;
    }

    private static String example() throws IOException {
        Matcher block = BLOCK.matcher(Files.readString(PAGE));
        assertThat(block.find()).isTrue();
        return block.group(1);
    }

    /** What a node has that is told nothing but what it must be, by key. */
    private static Map<String, String> defaults() throws IOException, ConfigException {
        NodeConfig config = NodeConfigReader.parse(
                example()
                        + "tls: {certificate: a, key: b, trust: c}\napi: 'a:1'\ntokens: {issuer: a, audience: b, keys: c}\n",
                FILE);
        Map<String, String> defaults = new LinkedHashMap<>();
        defaults.put("members.role", NodeConfigWriter.name(config.self().role())); // written only for observers
        defaults.put(
                "listen.tunnels", config.network().tunnels() ? "on" : "off"); // written only with other listen settings
        defaults.put("arbiter.digest-interval", "" + config.arbiter().digestInterval()); // written only if changed
        LeaderPriorities priorities = config.network().priorities(); // written only if changed
        defaults.put("members.leader-priority", "" + priorities.of(config.node()));
        defaults.put("leader-return-delay", DurationText.format(priorities.returnDelay()));
        defaults.put("bootstrap", NodeConfigWriter.name(config.bootstrap())); // written only if changed
        defaults.put("deploy", config.network().deploy() ? "on" : "off"); // written only if changed
        defaults.put("stagger", config.instances().size() > 1 ? "on" : "off"); // written as the instances' options
        defaults.put("callers", config.network().callers() ? "on" : "auto"); // written only if changed
        defaults.put("sessions.expired-ids", config.sessions().forgetsExpiredIds() ? "forget" : "remember"); // likewise
        Idempotency keys = config.sessions().idempotency(); // written only if changed
        defaults.put("idempotency.min-retention", DurationText.format(keys.minRetention()));
        defaults.put("idempotency.retention", DurationText.format(keys.retention()));
        defaults.put("idempotency.max-bytes", SizeText.format(keys.maxBytes()));
        defaults.put("idempotency.soft-max-bytes", SizeText.format(keys.softMaxBytes()));
        String section = "";
        for (String line : NodeConfigWriter.format(config).lines().toList()) {
            String[] parts = line.strip().split(": ?", 2);
            if (parts[1].isEmpty()) {
                section = parts[0] + ".";
            } else {
                defaults.put((line.startsWith(" ") ? section : "") + parts[0], parts[1].replace("'", ""));
            }
        }
        return defaults;
    }

    /** The keys that the reader knows in a section; none if it is not a section. */
    private static List<String> knownBeside(String section) {
        return problems(yaml(section + UNKNOWN, "1")).stream()
                .filter(problem ->
                        problem.key().endsWith(UNKNOWN) && problem.found().startsWith("unknown key"))
                .findFirst()
                .map(problem -> List.of(problem.accepted().split(", ")))
                .orElse(List.of());
    }

    private static Problem problem(String key, String value) {
        return problems(yaml(key, value)).stream()
                .filter(problem -> problem.key().replace("[0]", "").equals(key))
                .findFirst()
                .orElseThrow(() -> new AssertionError("taken: " + key + ": " + value));
    }

    private static String yaml(String key, String value) {
        String inner = key.replaceFirst("^.*\\.", "") + ": " + value;
        String section = key.replaceFirst("\\..*", "");
        if (key.contains(".") && LISTS.contains(section)) {
            return section + ":\n  - " + inner + "\n";
        }
        return key.contains(".") ? key.replaceFirst("\\..*", "") + ":\n  " + inner + "\n" : inner + "\n";
    }

    private static List<Problem> problems(String yaml) {
        return catchThrowableOfType(ConfigException.class, () -> NodeConfigReader.parse(yaml, FILE))
                .problems();
    }
}
