package io.dsfm.ratis.bugs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** One entry of {@code injected-bugs.txt}, which describes the fields. */
record Bug(String name, List<Change> changes, String test, List<String> options, String symptom) {

    private static final Path MODULES = Stream.iterate(Path.of("").toAbsolutePath(), Path::getParent)
            .map(directory -> directory.resolve("dsfm-ratis"))
            .filter(Files::isDirectory)
            .findFirst()
            .orElseThrow();
    /** Shortens the wait for a leader that never comes. */
    private static final String SHORT_BOUND = "-Ddsfm.faults.seconds=8";

    record Change(Path source, String find, String replace) {

        /** Returns the source with the bug in it. */
        String apply() throws IOException {
            String text = Files.readString(source);
            if (!text.contains(find) || text.indexOf(find) != text.lastIndexOf(find)) {
                throw new IllegalStateException("the text of a bug must occur once: '" + find + "', file=" + source);
            }
            return text.replace(find, replace);
        }
    }

    static List<Bug> readAll() throws IOException {
        List<Bug> bugs = new ArrayList<>();
        for (String block : Files.readString(MODULES.resolve("lab/faults/src/test/resources/injected-bugs.txt"))
                .split("\\R\\R", -1)) {
            Map<String, String> fields = new HashMap<>();
            List<Change> changes = new ArrayList<>();
            for (String line : block.lines().filter(one -> !one.startsWith("#")).toList()) {
                String[] field = line.split(": ?", 2);
                fields.put(field[0], field[1]);
                if (field[0].equals("replace")) {
                    changes.add(new Change(source(fields.get("class")), fields.get("find"), field[1]));
                }
            }
            if (!fields.isEmpty()) {
                bugs.add(of(fields, changes));
            }
        }
        return bugs;
    }

    private static Path source(String type) {
        String top = type.substring(0, type.indexOf('.'));
        return MODULES.resolve(List.of("client", "core").contains(top) ? top : "node")
                .resolve("src/main/java/io/dsfm/ratis/" + type.replace('.', '/') + ".java");
    }

    private static Bug of(Map<String, String> fields, List<Change> changes) {
        boolean isCase = fields.containsKey("case");
        List<String> options = isCase
                ? List.of("-Ddsfm.cases=" + fields.get("case"), SHORT_BOUND)
                : Stream.ofNullable(fields.get("option"))
                        .flatMap(text -> Stream.of(text.split(" ", -1)))
                        .toList();
        return new Bug(
                fields.get("bug"),
                changes,
                isCase ? "faults.FaultEnumerationTest" : fields.get("test"),
                options,
                fields.get("symptom"));
    }

    @Override
    public String toString() {
        return name;
    }
}
