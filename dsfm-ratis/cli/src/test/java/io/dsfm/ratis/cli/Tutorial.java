package io.dsfm.ratis.cli;

import io.dsfm.ratis.template.SampleFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The blocks of a document: sources, each under a line that ends with the file's path in backquotes and a colon; and
 * sessions on a terminal, where lines that start with {@code $} are commands and those below are what they print. A
 * backslash continues a line. A source
 * under a line that starts with "Add" or "Append" is an edit for the reader to make, and becomes a command.
 *
 * @param sources in order
 * @param commands in order
 */
record Tutorial(List<Source> sources, List<Command> commands) {

    private static final Pattern BLOCK = Pattern.compile("(?m)(.*)\\n\\n?```(\\w+)\\n((?:(?!```).*\\n)*)```");
    private static final Pattern PATH = Pattern.compile("`([^`]+)`[^`]*:$");
    private static final Pattern EDIT = Pattern.compile("(Add|Append) .* (?:service in|class in|to) `src/[^`]+`:");

    /**
     * A part of a file or all of it.
     *
     * @param path within the folder of the sample
     */
    record Source(String path, String text) {}

    /**
     * A command.
     *
     * @param line what is typed
     * @param output the lines that it prints, where {@code ...} stands for anything
     */
    record Command(String line, List<String> output) {

        /** The expected exit code: 0, unless the document shows a failing build. */
        int exitCode() {
            return output.stream().anyMatch(printed -> printed.contains("[ERROR]")) ? 1 : 0;
        }

        boolean isPrinted(String printed) {
            StringBuilder pattern = new StringBuilder();
            for (String expected : output) {
                pattern.append(Pattern.quote(expected).replace("...", "\\E.*?\\Q"))
                        .append("\\n");
            }
            return Pattern.compile(pattern.toString(), Pattern.DOTALL)
                    .matcher(printed)
                    .matches();
        }
    }

    static Tutorial read(Path file) throws IOException {
        return parse(Files.readString(file));
    }

    /** Returns the text under a second-level heading. */
    static String section(Path file, String heading) throws IOException {
        return Pattern.compile("(?ms)^## " + Pattern.quote(heading) + "$(.*?)(?=^## |\\z)")
                .matcher(Files.readString(file))
                .results()
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no such section: " + file + ", " + heading))
                .group(1);
    }

    static Tutorial parse(String text) {
        List<Source> sources = new ArrayList<>();
        List<Command> commands = new ArrayList<>();
        Matcher block = BLOCK.matcher(text);
        while (block.find()) {
            switch (block.group(2)) {
                case "console" -> addCommands(block.group(3), commands);
                default -> {
                    Matcher path = PATH.matcher(block.group(1));
                    if (!path.find()) {
                        throw new IllegalArgumentException("a block without a path: above=" + block.group(1));
                    }
                    Source source = new Source(path.group(1), block.group(3));
                    Matcher edit = EDIT.matcher(block.group(1));
                    if (edit.matches()) {
                        commands.add(edit(source, edit.group(1).equals("Append")));
                    } else {
                        sources.add(source);
                    }
                }
            }
        }
        return new Tutorial(sources, commands);
    }

    /** Appends the text, or inserts it at the end of the file's first top-level block. */
    private static Command edit(Source source, boolean isAppended) {
        String text = SampleFolder.quoted(source.text());
        return new Command(
                isAppended
                        ? "printf %%s %s >>%s".formatted(text, source.path())
                        : "old=$(<%2$s) && printf '%%s\\n%%s}%%s\\n' \"${old%%%%$'\\n'\\}*}\" %1$s \"${old#*$'\\n'\\}}\" >%2$s"
                                .formatted(text, source.path()),
                List.of());
    }

    private static void addCommands(String session, List<Command> commands) {
        for (String line : session.replace("\\\n", "").lines().toList()) {
            if (line.startsWith("$ ")) {
                commands.add(new Command(line.substring(2), new ArrayList<>()));
            } else {
                commands.get(commands.size() - 1).output().add(line);
            }
        }
    }
}
