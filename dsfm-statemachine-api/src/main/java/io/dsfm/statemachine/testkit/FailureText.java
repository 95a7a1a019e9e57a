package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * Formats the message of a {@link TestKitFailure}.
 *
 * @param discovered the application name passed to {@link StateMachineTestKit#discover}, or the empty string
 * @param repeatedBy the command line that repeats the test, or the empty string
 * @param settings the kit's configuration calls that are needed to reproduce the failure, or the empty string
 * @param whole the calls that reproduce the whole run, or the empty string
 */
record FailureText(
        List<StateMachineProvider> providers, String discovered, String repeatedBy, String settings, String whole) {

    private static final int MAX_LINES = 40;
    /** Longer text is truncated in the message, and does not fit in a line of code. */
    private static final int MAX_CHARACTERS = 2_000;

    TestKitFailure failure(Trial.Found found, Check check, List<Step> steps, long executed, boolean isShrunk) {
        Mismatch mismatch = found.mismatch();
        Recording recording = new Recording(steps);
        List<String> message = new ArrayList<>(List.of(check + ": " + mismatch.getMessage()));
        message.add("  application: " + providers.get(0).application());
        message.add("  variants: "
                + providers.stream().map(StateMachineProvider::variant).collect(Collectors.joining(", ")));
        message.add("  variant: " + mismatch.variant());
        Position position = found.position();
        message.add("  at: sequence " + position.sequence + ", index " + position.index + ", timestamp "
                + position.timestampNanos);
        if (!steps.isEmpty() && found.step() >= 0) {
            describe(message, steps.get(Math.min(steps.size() - 1, found.step())));
        }
        mismatch.details().forEach(detail -> message.add("  " + shortened(detail)));
        if (!whole.isEmpty()) {
            message.add("  whole run: " + wholeRun());
        }
        if (!repeatedBy.isEmpty()) {
            message.add("  command: " + repeatedBy);
        }
        if (steps.isEmpty()) {
            message.add("  reproduce with: " + kit("") + ".run();");
        } else {
            stream(message, check, recording, executed, isShrunk, mismatch.setting());
        }
        String text = String.join("\n", message) + "\n";
        return new TestKitFailure(check, mismatch.variant(), position.sequence, recording, text, mismatch.getCause());
    }

    private void describe(List<String> message, Step step) {
        Step inner = step instanceof Step.Try attempt ? attempt.logged() : step;
        message.add("  step: " + shortened(readable(step)));
        boolean isText = !readable(inner).equals(StepText.format(inner));
        // A mutation changes bytes, so it is shown on them.
        if (inner instanceof Step.Input input && (!isText || input.kind() != Mutation.NONE)) {
            String mutation =
                    input.kind() == Mutation.NONE ? "" : " (" + input.kind().text() + ")";
            message.add("  input: " + shortened(HexFormat.of().formatHex(input.bytes())) + mutation);
        }
    }

    /** Shows a step in the application's text format, if it has one. The line that reproduces the failure has the bytes. */
    private String readable(Step step) {
        SafeText format = SafeText.of(providers.get(0));
        if (step instanceof Step.Input input) {
            String text = format.input(input.bytes());
            if (!text.equals(SafeText.hex(input.bytes()))) {
                return text + comment(input.clientId(), input.caller(), input.when());
            }
        } else if (step instanceof Step.Query query) {
            String text = format.query(query.bytes());
            if (!text.equals(SafeText.hex(query.bytes()))) {
                return "query " + text + comment(1, query.caller(), Step.When.NEXT);
            }
        } else if (step instanceof Step.Try attempt) {
            return "try " + attempt.variant() + " " + readable(attempt.logged());
        }
        return StepText.format(step);
    }

    /** Names the sender and the time, unless they are the defaults. */
    private static String comment(long clientId, String caller, Step.When when) {
        StringJoiner comment = new StringJoiner(", ", "  # ", "").setEmptyValue("");
        if (clientId != 1) {
            comment.add("client " + clientId);
        }
        if (!caller.isEmpty()) {
            comment.add("caller " + caller);
        }
        if (when.toDeadline()) {
            comment.add(
                    Math.abs(when.nanos()) + " ns " + (when.nanos() < 0 ? "before" : "after") + " the next deadline");
        } else if (when.nanos() != Step.When.NEXT.nanos()) {
            comment.add(when.nanos() + " ns later");
        }
        return comment.toString();
    }

    private void stream(
            List<String> message, Check check, Recording recording, long executed, boolean isShrunk, String setting) {
        String heading = isShrunk ? "minimal counterexample" : "last steps (not enough to reproduce the failure)";
        message.add("  " + heading + ": " + recording.size() + " of " + executed + " steps");
        List<String> lines = recording.lines();
        for (int i = Math.max(0, lines.size() - MAX_LINES); i < lines.size(); i++) {
            message.add("    " + shortened(readable(recording.steps().get(i))));
        }
        if (isShrunk || whole.isEmpty()) {
            boolean fits = lines.stream().allMatch(line -> line.length() <= MAX_CHARACTERS);
            String argument = fits && lines.size() <= MAX_LINES
                    ? "Recording.of("
                            + lines.stream().map(line -> '"' + line + '"').collect(Collectors.joining(", ")) + ")"
                    : "Recording.read(java.nio.file.Path.of(\"" + save(check, recording) + "\"))";
            message.add("  reproduce with: " + kit(setting) + ".replay(" + argument + ").run();");
        } else {
            message.add("  reproduce with: " + wholeRun());
        }
    }

    /** This cannot be a line of code, since only the test knows its input and query sources. */
    private String wholeRun() {
        return "the kit as configured in the test, with ." + whole;
    }

    private String kit(String setting) {
        if (Providers.isHost(providers.get(0))) {
            return "the kit as configured in the test, with ";
        }
        return "StateMachineTestKit" + creation() + setting + settings;
    }

    private String creation() {
        return discovered.isEmpty()
                ? ".of(" + providers.stream().map(FailureText::creation).collect(Collectors.joining(", ")) + ")"
                : ".discover(\"" + discovered + "\")";
    }

    static String creation(StateMachineProvider provider) {
        String name = provider.getClass().getCanonicalName();
        return name == null || provider.getClass().isHidden()
                ? "/* " + provider.variant() + " */"
                : "new " + name + "()";
    }

    private static Path save(Check check, Recording recording) {
        try {
            Path file = Files.createTempFile("dsfm-testkit-" + check.name().toLowerCase(Locale.ROOT) + "-", ".inputs");
            recording.write(file);
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot save the counterexample", e);
        }
    }

    private static String shortened(String text) {
        return text.length() <= MAX_CHARACTERS
                ? text
                : text.substring(0, MAX_CHARACTERS) + "... (" + text.length() + " characters)";
    }
}
