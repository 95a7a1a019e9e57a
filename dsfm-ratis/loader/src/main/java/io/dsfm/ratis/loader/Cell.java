package io.dsfm.ratis.loader;

/** A value as it stands in a file, with its place for messages. */
record Cell(long line, String column, String text) {
    /** How much of a long line a message shows before the place in question. */
    static final int CONTEXT_CHARS = 20;

    private static final int EXCERPT_LENGTH_MAX = 80;

    /** Stops a load before its first row. Any other {@link IllegalArgumentException} rejects just one row. */
    static final class Refusal extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        private Refusal(String message) {
            super(message);
        }

        Refusal since(Cell contradiction) {
            return new Refusal(getMessage() + ", since " + contradiction.describe());
        }
    }

    Cell withText(String other) {
        return new Cell(line, column, other);
    }

    Refusal refusal(String why) {
        return new Refusal(describe() + ": " + why);
    }

    /** Each reading names the option that chooses it. */
    Refusal ambiguity(String reading, String otherReading) {
        return refusal("this may be " + reading + " or " + otherReading);
    }

    String describe() {
        return "line " + line + (column.isEmpty() ? "" : ", column '" + column + "'") + " has " + quoted();
    }

    /** Returns the exception that rejects this cell's row. */
    IllegalArgumentException rejection(String why) {
        return new IllegalArgumentException("field '" + column + "' is " + quoted() + ": " + why);
    }

    /** Returns the start of the text in quotes, on one line. */
    String quoted() {
        String start = text.lines().findFirst().orElse("");
        if (start.codePointCount(0, start.length()) > EXCERPT_LENGTH_MAX) {
            start = start.substring(0, start.offsetByCodePoints(0, EXCERPT_LENGTH_MAX));
        }
        return "'" + start + (start.length() < text.length() ? "...'" : "'");
    }
}
