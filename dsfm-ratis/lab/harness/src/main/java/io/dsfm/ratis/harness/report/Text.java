package io.dsfm.ratis.harness.report;

/**
 * A paragraph, list item or table cell. It is always rendered as text, never as markup.
 *
 * @param link a relative URL that the text links to on a page; empty for none
 */
public record Text(String value, Tone tone, String link) implements Block {

    public enum Tone {
        PLAIN(""),
        GOOD("32"),
        BAD("1;31"),
        STRONG("1"),
        QUIET("2");

        private final String ansiCode;

        Tone(String ansiCode) {
            this.ansiCode = ansiCode;
        }

        public Text of(String value) {
            return new Text(value, this, "");
        }

        /** Wraps a string in this tone's ANSI escapes, if {@code isColoured}. */
        public String paint(String value, boolean isColoured) {
            return isColoured && this != PLAIN && !value.isEmpty()
                    ? "\u001b[" + ansiCode + "m" + value + "\u001b[0m"
                    : value;
        }
    }

    /** Returns a green or red text. */
    public static Text verdict(boolean isGood, String value) {
        return (isGood ? Tone.GOOD : Tone.BAD).of(value);
    }

    /** Returns a text that links to a relative URL. */
    public static Text link(String value, String url) {
        return new Text(value, Tone.PLAIN, url);
    }

    /** Escapes a string for use in an HTML or SVG element, or in a double-quoted attribute. */
    public static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    @Override
    public boolean isEmpty() {
        return value.isEmpty();
    }
}
