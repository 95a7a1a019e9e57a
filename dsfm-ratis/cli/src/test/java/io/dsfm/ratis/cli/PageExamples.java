package io.dsfm.ratis.cli;

import io.dsfm.ratis.template.Sample;
import io.dsfm.ratis.template.SampleFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The Java in the pages for those who write clients, beside the sample counter, which it talks to. */
final class PageExamples {

    private static final Path DOCS = Path.of("../../docs");
    private static final Path CLIENT = DOCS.resolve("guides/client.md");
    private static final Pattern JAVA = Pattern.compile("(?s)```java\n(.*?)```");
    private static final Pattern MAIN_BODY = Pattern.compile("(?s)(?<=throws Exception \\{\n).*?(?=\n {4}})");

    /** What a reader's IDE would add for the fragments. */
    private static final String IMPORTS = """
            import io.dsfm.ratis.stream.*;
            import io.dsfm.ratis.tls.*;
            import java.nio.file.*;
            import java.time.*;
            import java.util.*;
            """;

    private PageExamples() {}

    /**
     * Compiles everything.
     *
     * @param change is made to each source of a page before
     * @return where the classes are, with what names the counter's variants
     */
    static Path compile(Path directory, UnaryOperator<String> change) throws IOException {
        new SampleFolder(Sample.COUNTER, "counter", Sample.COUNTER.packageName(), "").write(directory);
        Path sources = directory.resolve("src");
        for (var example : examples().entrySet()) {
            Files.writeString(sources.resolve(example.getKey()), change.apply(example.getValue()));
        }
        Path classes = directory.resolve("target/classes");
        JavaFolder.compile(sources, classes);
        Path services = Files.createDirectories(classes.resolve("META-INF/services"));
        Path named = directory.resolve("src/main/resources/META-INF/services");
        try (var files = Files.list(named)) {
            for (Path file : files.toList()) {
                Files.copy(file, services.resolve(file.getFileName()));
            }
        }
        return classes;
    }

    /** Returns the sources by file name. A fragment replaces the body of the first program's main method. */
    private static Map<String, String> examples() throws IOException {
        String adder = listing(CLIENT, "Submit bytes");
        Map<String, String> examples = new HashMap<>(Map.of("Adder.java", adder));
        Map<String, String> fragments = Map.of(
                "Import", listing(CLIENT, "Resume after a crash"),
                "Watch", listing(CLIENT, "Subscribe to results"),
                "EarlyAdder", listing(CLIENT, "Use provisional results"),
                "TlsOptions", listing(DOCS.resolve("operating/security.md"), "Connect clients"));
        fragments.forEach((name, body) -> {
            Matcher main = MAIN_BODY.matcher(adder.replace("Adder", name));
            examples.put(name + ".java", IMPORTS + main.replaceFirst(Matcher.quoteReplacement(body)));
        });
        for (var source : Tutorial.read(DOCS.resolve("guides/local-cluster.md")).sources()) {
            examples.put(source.path(), source.text());
        }
        return examples;
    }

    private static String listing(Path page, String heading) throws IOException {
        return JAVA.matcher(Tutorial.section(page, heading))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}
