package io.dsfm.check.project;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.config.EncodedText;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.internal.CallSource;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The calls in a text file, which repeat from the top. A line is an input as {@code dsfm submit} takes it, or the word
 * {@code query} and a query. Empty lines and those that start with {@code #} are skipped.
 *
 * <p>All inputs come from one client unless that one is cut off, since an application may tie its state to the client.
 */
final class CallFile implements CallSource {

    private static final Pattern QUERY = Pattern.compile("query(?:\\s+(.*))?", Pattern.DOTALL);
    /** The first lines usually set up what the later ones need. */
    private static final int ORDERED_CALLS = 50;
    /** Far more than any run sends, so that a huge file costs neither time nor memory. */
    private static final int CALLS_MAX = 200_000;
    /** What Windows programs save as "ANSI". */
    private static final Charset LEGACY = Charset.forName("windows-1252");

    private final List<CallSource.Call> calls;
    private int sent;

    private CallFile(List<CallSource.Call> calls) {
        this.calls = calls;
    }

    static CallFile read(Path file, TextFormat format, boolean isService) throws CommandException {
        List<String> lines;
        try {
            lines = lines(file);
        } catch (IOException e) {
            String problem = e instanceof NoSuchFileException ? "does not exist" : "cannot be read (" + e + ")";
            throw CommandException.usage("--calls is '" + file + "', which " + problem + "; accepted: a text file", e);
        }
        List<CallSource.Call> calls = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            try {
                calls.add(parse(line, format, isService));
            } catch (IllegalArgumentException e) {
                String problem = file + ", line " + (i + 1) + ": " + e.getMessage();
                String syntax = format.syntaxOf(line);
                throw CommandException.usage(problem.contains(syntax) ? problem : problem + "\n" + syntax, e);
            }
        }
        if (calls.stream().allMatch(call -> call.isQuery())) {
            throw CommandException.usage("--calls is '" + file
                    + "', which has no input; accepted: one call per line, as" + " for 'dsfm submit'");
        }
        return new CallFile(calls);
    }

    private static List<String> lines(Path file) throws IOException {
        try {
            return lines(file, UTF_8);
        } catch (CharacterCodingException e) {
            return lines(file, LEGACY);
        }
    }

    private static List<String> lines(Path file, Charset unlessMarked) throws IOException {
        try (InputStream in = Files.newInputStream(file);
                BufferedReader reader = EncodedText.reader(in, unlessMarked, CodingErrorAction.REPORT)) {
            return reader.lines().limit(CALLS_MAX).toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static CallSource.Call parse(String line, TextFormat format, boolean isService) {
        Matcher query = QUERY.matcher(line);
        if (query.matches()) {
            return query(format.parseQuery(Objects.requireNonNullElse(query.group(1), "")));
        }
        try {
            return new CallSource.Call(format.parseInput(line), false, 1, "");
        } catch (IllegalArgumentException notAnInput) {
            if (!isService) {
                throw notAnInput;
            }
            try {
                return query(format.parseQuery(line)); // a service's method says which it is
            } catch (IllegalArgumentException notAQuery) {
                throw notAnInput;
            }
        }
    }

    private static CallSource.Call query(byte[] bytes) {
        return new CallSource.Call(bytes, true, 1, "");
    }

    int size() {
        return calls.size();
    }

    @Override
    public CallSource.Call next(long nowNanos) {
        CallSource.Call call = calls.get(sent % calls.size());
        sent++;
        return call;
    }

    @Override
    public int orderedCalls() {
        return Math.min(ORDERED_CALLS, calls.size());
    }
}
