package io.dsfm.statemachine.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Queue;

/** Parses and formats steps in the syntax of {@link Recording}. */
final class StepText {

    static final String CALLER = "as=";
    private static final String EMPTY = "-";
    private static final String DEADLINE = "deadline";

    private final Queue<String> words = new ArrayDeque<>();
    private String caller = "";

    private StepText(String line) {
        int comment = line.indexOf('#');
        for (String word :
                (comment < 0 ? line : line.substring(0, comment)).strip().split("\\s+", -1)) {
            if (word.startsWith(CALLER)) {
                caller = URLDecoder.decode(word.substring(CALLER.length()), UTF_8);
            } else if (!word.isEmpty()) {
                words.add(word);
            }
        }
    }

    static boolean isStep(String line) {
        return !new StepText(line).words.isEmpty();
    }

    static Step parse(String line) {
        StepText text = new StepText(line);
        try {
            Step step = text.step(text.word());
            if (!text.words.isEmpty()) {
                throw new IllegalArgumentException("more words than expected");
            }
            return step;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "invalid step in a recording: line='" + line + "', " + e.getMessage(), e);
        }
    }

    private Step step(String verb) {
        return switch (verb) {
            case "input" -> input();
            case "timers" -> new Step.Timers(when(), (int) number());
            case "query" -> new Step.Query(bytes(), caller);
            case "snapshot" -> new Step.Snapshot(isUsed(word()), (int) number());
            case "mark" -> new Step.Mark(word());
            case "try" -> attempt();
            case "revert" -> new Step.Revert(word(), (int) number());
            case "rewind" -> new Step.Rewind(word());
            case "forget" -> new Step.Forget(word());
            default ->
                throw new IllegalArgumentException(
                        "accepted: input, timers, query, snapshot, mark, try, revert, rewind, forget");
        };
    }

    private Step attempt() {
        String variant = word();
        Step step = step(word());
        if (step instanceof Step.Logged logged) {
            return new Step.Try(variant, logged);
        }
        throw new IllegalArgumentException("only input and timers can be tried");
    }

    private Step.Input input() {
        if (words.size() == 1) {
            return new Step.Input(Step.When.NEXT, 1, bytes(), Mutation.NONE, caller);
        }
        Step.When when = when();
        long clientId = number();
        byte[] bytes = bytes();
        Mutation kind = words.isEmpty() ? Mutation.NONE : Mutation.valueOf(word().toUpperCase(Locale.ROOT));
        return new Step.Input(when, clientId, bytes, kind, caller);
    }

    private Step.When when() {
        long indexStep = number();
        String time = word();
        boolean toDeadline = time.startsWith(DEADLINE);
        String rest = toDeadline ? time.substring(DEADLINE.length()) : time;
        long nanos = rest.isEmpty() ? 0 : Long.parseLong(rest);
        if (indexStep < 0 || !toDeadline && nanos < 0) {
            throw new IllegalArgumentException("index and time do not go backwards");
        }
        return new Step.When(indexStep, toDeadline, nanos);
    }

    private static boolean isUsed(String word) {
        return switch (word) {
            case "used" -> true;
            case "fresh" -> false;
            default -> throw new IllegalArgumentException("accepted: fresh, used");
        };
    }

    private long number() {
        return Long.parseLong(word());
    }

    private byte[] bytes() {
        String word = word();
        return word.equals(EMPTY) ? new byte[0] : HexFormat.of().parseHex(word);
    }

    private String word() {
        if (words.isEmpty()) {
            throw new IllegalArgumentException("fewer words than expected");
        }
        return words.remove();
    }

    static String format(Step step) {
        if (step instanceof Step.Input input) {
            return "input " + format(input.when()) + " " + input.clientId() + " " + format(input.bytes())
                    + (input.kind() == Mutation.NONE
                            ? ""
                            : " " + input.kind().name().toLowerCase(Locale.ROOT))
                    + Recording.callerSuffix(input.caller());
        } else if (step instanceof Step.Timers timers) {
            return "timers " + format(timers.when()) + " " + timers.limit();
        } else if (step instanceof Step.Query query) {
            return "query " + format(query.bytes()) + Recording.callerSuffix(query.caller());
        } else if (step instanceof Step.Snapshot snapshot) {
            return "snapshot " + (snapshot.used() ? "used " : "fresh ") + snapshot.future();
        } else if (step instanceof Step.Mark mark) {
            return "mark " + mark.variant();
        } else if (step instanceof Step.Try attempt) {
            return "try " + attempt.variant() + " " + format(attempt.logged());
        } else if (step instanceof Step.Revert revert) {
            return "revert " + revert.variant() + " " + revert.depth();
        } else if (step instanceof Step.Rewind rewind) {
            return "rewind " + rewind.variant();
        } else {
            return "forget " + ((Step.Forget) step).variant();
        }
    }

    private static String format(Step.When when) {
        String nanos = when.toDeadline() && when.nanos() >= 0 ? "+" + when.nanos() : "" + when.nanos();
        return when.indexStep() + " " + (when.toDeadline() ? DEADLINE + nanos : nanos);
    }

    private static String format(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : HexFormat.of().formatHex(bytes);
    }
}
