package io.dsfm.ratis.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.config.ConfigException.Problem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/** Decodes and parses a YAML file. */
final class YamlFile {

    private static final String ACCEPTED = "YAML with a node's configuration";
    private static final String BYTE_ORDER_MARK = "\ufeff";
    private static final Pattern COMMENT = Pattern.compile("(^|[ \\t])#.*", Pattern.DOTALL);
    private static final Pattern BARE_VARIABLE = Pattern.compile("[\\[{,].*(?<!['\"$])\\$\\{");
    private static final int ODD_LINES_MAX = 10;

    private YamlFile() {}

    /** Reads a node's configuration in UTF-8 or UTF-16. */
    static String read(Path file) throws ConfigException {
        return read(file, "a node's configuration in YAML");
    }

    /** Reads a file in UTF-8 or UTF-16. {@code accepted} says what the file should hold. */
    static String read(Path file, String accepted) throws ConfigException {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(file);
        } catch (IOException e) {
            String reason = e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
            String found = Files.exists(file) ? "the file cannot be read (" + reason + ")" : "no such file";
            throw new ConfigException(new Problem(file.toString(), "", found, accepted));
        }
        Charset charset = EncodedText.charset(bytes, UTF_8);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            return charset.newDecoder().decode(in).toString();
        } catch (CharacterCodingException e) {
            int line = new String(bytes, 0, in.position(), charset).split("\n", -1).length;
            int bad = bytes[in.position()] & 0xff;
            throw new ConfigException(new Problem(
                    file + ":" + line,
                    "",
                    "the file is not valid " + charset + ": found the byte 0x" + Integer.toHexString(bad)
                            + (bad == 0xa0 ? ", a no-break space in Latin-1" : ""),
                    "UTF-8 or UTF-16"));
        }
    }

    /** Parses a node's configuration; returns null if it is empty. */
    static @Nullable Node compose(String yaml, Path file) throws ConfigException {
        return compose(yaml, file, ACCEPTED);
    }

    /** Parses one document; returns null if it is empty. */
    static @Nullable Node compose(String yaml, Path file, String accepted) throws ConfigException {
        LoadSettings settings = LoadSettings.builder()
                .setLabel(file.toString())
                .setUseMarks(true)
                .build();
        Problem problem;
        try {
            // Inlines Compose, whose package is not exported on the module path.
            return new Composer(settings, new ParserImpl(settings, new StreamReader(settings, yaml)))
                    .getSingleNode()
                    .orElse(null);
        } catch (MarkedYamlEngineException e) {
            Mark mark = e.getProblemMark().orElse(null);
            String where =
                    mark == null ? file.toString() : file + ":" + (mark.getLine() + 1) + ":" + (mark.getColumn() + 1);
            String line = mark == null
                    ? ""
                    : yaml.lines().skip(mark.getLine()).findFirst().orElse("");
            String hint =
                    BARE_VARIABLE.matcher(line).find() ? "; inside { } or [ ], quote a value that contains ${" : "";
            problem = new Problem(where, "", "not YAML: " + e.getProblem(), accepted + hint);
        } catch (YamlEngineException e) {
            problem = new Problem(file.toString(), "", "not YAML: " + e.getMessage(), accepted);
        }
        List<Problem> problems = oddCharacters(yaml, file.toString());
        problems.add(problem);
        throw new ConfigException(problems);
    }

    /**
     * Lists the first {@linkplain OddCharacters odd character} of each line. Call this only for a file that has
     * problems, because such characters are valid in text. The parser may stumble lines after the cause.
     */
    static List<Problem> oddCharacters(String yaml, String file) {
        List<String> lines = (yaml.startsWith(BYTE_ORDER_MARK) ? yaml.substring(1) : yaml)
                .lines()
                .toList();
        List<Problem> problems = new ArrayList<>();
        for (int i = 0; i < lines.size() && problems.size() < ODD_LINES_MAX; i++) {
            // YAML forbids control characters even in comments.
            boolean hasControl = lines.get(i).chars().anyMatch(c -> c != '\t' && Character.isISOControl(c));
            String line =
                    hasControl ? lines.get(i) : COMMENT.matcher(lines.get(i)).replaceFirst("");
            int at = OddCharacters.indexIn(line);
            if (at >= 0) {
                int character = line.codePointAt(at);
                problems.add(new Problem(
                        file + ":" + (i + 1) + ":" + (line.codePointCount(0, at) + 1),
                        "",
                        "found the character " + OddCharacters.name(character),
                        OddCharacters.replacement(character)));
            }
        }
        return problems;
    }
}
