package io.dsfm.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Decides a CI run from its test reports. It fails if a test failed, or if one did not run that {@code .ci/allowed-skips}
 * does not list. {@code .ci/run} launches this source file in the project's root.
 *
 * <p>The reports name most skipped tests. They omit a test whose factory or argument source aborts, whose JVM dies, or
 * that no tier selects. Every test method in the sources must therefore also appear in a report.
 *
 * <p>The argument says which tests the run has selected: {@code all}, {@code default} for those without the tag {@code
 * extended}, or {@code any} for a run of single jobs, which must have reported at least one test.
 */
final class CheckReports {

    private static final Path ALLOWED = Path.of(".ci/allowed-skips");
    private static final Pattern ENTRY = Pattern.compile("(\\w+(?:#\\w+)?)(?: without (\\S+))?: \\S.*");
    private static final Pattern REPORT = Pattern.compile(".*/target/(surefire|failsafe)-reports/(.*/)?TEST-.*\\.xml");
    /** Leaves out the tests of project templates, and copies in build output. */
    private static final Pattern SOURCE = Pattern.compile("(?!.*/(src/main|target)/).*/src/test/java/.*\\.java");

    private static final String EXTENDED = "@Tag(\"extended\")";
    private static final Pattern TEXT_BLOCK = Pattern.compile("(?s)\"\"\".*?\"\"\"");
    private static final Pattern TEST_METHOD = Pattern.compile(
            "(?ms)^ *@(?:Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate)\\b.*?(?:\\bvoid|>) (\\w+)\\(");

    private final Set<String> allowed = allowed();
    /** Each test of the reports, as {@code CLASS#METHOD} and as {@code #METHOD}. */
    private final Set<String> reported = new HashSet<>();

    private final Set<String> notes = new TreeSet<>();
    private final Set<String> problems = new TreeSet<>();

    private CheckReports() throws IOException {}

    public static void main(String[] arguments) throws Exception {
        CheckReports check = new CheckReports();
        for (Path report : files(REPORT)) {
            check.readReport(report);
        }
        String required = String.join(" ", arguments);
        switch (required) {
            case "all", "default" -> {
                for (Path source : files(SOURCE)) {
                    check.readSource(source, required.equals("all"));
                }
            }
            case "any" -> {
                if (check.reported.isEmpty()) {
                    check.problems.add("no test has run");
                }
            }
            default ->
                throw new IllegalArgumentException("unknown selection '" + required + "'; accepted: all, default, any");
        }
        check.notes.forEach(System.out::println);
        check.problems.forEach(System.out::println);
        if (!check.problems.isEmpty()) {
            System.out.println("Every test must pass, unless " + ALLOWED + " explains why it cannot run.");
            System.exit(1);
        }
    }

    private void readReport(Path report) throws Exception {
        NodeList tests = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(report.toFile())
                .getElementsByTagName("testcase");
        for (int i = 0; i < tests.getLength(); i++) {
            Element test = (Element) tests.item(i);
            String className = test.getAttribute("classname").replaceAll(".*\\.|\\$.*", "");
            String method = test.getAttribute("name").replaceAll("(?s)\\W.*", "");
            reported.add(className + "#" + method);
            reported.add("#" + method);
            reason(test, "skipped").ifPresent(reason -> onSkip(className, method, reason));
            reason(test, "failure")
                    .or(() -> reason(test, "error"))
                    .ifPresent(reason -> problems.add("failed: " + className + "#" + method + ": " + reason));
        }
    }

    /** Returns the first line of the explanation, if the test had this outcome. */
    private static Optional<String> reason(Element test, String outcome) {
        return Optional.ofNullable((Element) test.getElementsByTagName(outcome).item(0))
                .map(element -> element.getAttribute("message") + "\n" + element.getTextContent())
                .map(text -> text.strip().lines().findFirst().orElse(outcome));
    }

    private void readSource(Path source, boolean includesExtended) throws IOException {
        String className = source.getFileName().toString().replace(".java", "");
        // An inherited test is reported under the names of the subclasses, which may be in other modules.
        String prefix = className.matches(".*(Test|IT)") ? className : "";
        String text = TEXT_BLOCK.matcher(Files.readString(source)).replaceAll("");
        Matcher method = TEST_METHOD.matcher(text);
        while (method.find()) {
            if ((includesExtended || !isExtended(text, method)) && !reported.contains(prefix + "#" + method.group(1))) {
                onSkip(className, method.group(1), "in no test report");
            }
        }
    }

    /** Whether the top-level class or the method has the tag. A method's annotations follow a blank line. */
    private static boolean isExtended(String source, Matcher method) {
        int start = source.lastIndexOf("\n\n", method.start()) + 1;
        return source.contains("\n" + EXTENDED)
                || source.substring(start, method.end()).contains(EXTENDED);
    }

    private void onSkip(String className, String method, String reason) {
        String test = className + "#" + method;
        if (allowed.contains(className) || allowed.contains(test)) {
            notes.add("allowed skip: " + test + ": " + reason);
        } else {
            problems.add("skipped: " + test + ": " + reason);
        }
    }

    private static Set<String> allowed() throws IOException {
        Set<String> tests = new HashSet<>();
        for (String line : Files.readAllLines(ALLOWED)) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            Matcher entry = ENTRY.matcher(line);
            if (!entry.matches()) {
                throw new IllegalArgumentException(
                        ALLOWED + " has '" + line + "'; accepted: CLASS[#METHOD] [without PATH]: REASON");
            }
            if (entry.group(2) == null || !Files.exists(Path.of(entry.group(2)))) {
                tests.add(entry.group(1));
            }
        }
        return tests;
    }

    private static List<Path> files(Pattern pattern) throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("."))) {
            return files.filter(file -> pattern.matcher(file.toString()).matches())
                    .toList();
        }
    }
}
