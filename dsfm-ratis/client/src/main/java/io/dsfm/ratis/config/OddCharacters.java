package io.dsfm.ratis.config;

import java.util.Locale;
import java.util.Objects;

/**
 * Names the invisible and typographic characters that come with text copied from a web page, a chat or a word
 * processor. They look like YAML syntax, or like nothing, so an error that quotes them explains nothing.
 */
final class OddCharacters {

    private static final int MINUS_SIGN = 0x2212;
    private static final int FULLWIDTH_FIRST = 0xff01;
    private static final int FULLWIDTH_LAST = 0xff5e;
    private static final String QUOTE_LOOKALIKES = "\u00b4\u201a\u201e\u2032\u2033";

    private OddCharacters() {}

    /** Returns the index of the first such character, or -1. */
    static int indexIn(String text) {
        for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
            if (!replacement(text.codePointAt(at)).isEmpty()) {
                return at;
            }
        }
        return -1;
    }

    /** Describes a character, as in {@code U+00A0 (no-break space)}. */
    static String name(int character) {
        String name = Objects.requireNonNullElse(Character.getName(character), "unassigned");
        return String.format(Locale.ROOT, "U+%04X (%s)", character, name.toLowerCase(Locale.ROOT));
    }

    /** Whether the character looks like a plain space or like nothing. */
    static boolean isInvisible(int character) {
        return isSpace(character) || isHidden(character);
    }

    static boolean isQuote(int character) {
        int type = Character.getType(character);
        return type == Character.INITIAL_QUOTE_PUNCTUATION
                || type == Character.FINAL_QUOTE_PUNCTUATION
                || QUOTE_LOOKALIKES.indexOf(character) >= 0;
    }

    /** Says what to write instead; empty for an ordinary character. */
    static String replacement(int character) {
        if (isSpace(character)) {
            return "a plain space";
        } else if (isHidden(character)) {
            return "the text without this invisible character";
        } else if (isQuote(character)) {
            return "a straight quote, ' or \"";
        } else if (character == MINUS_SIGN
                || (character != '-' && Character.getType(character) == Character.DASH_PUNCTUATION)) {
            return "a plain hyphen, -";
        } else if (character >= FULLWIDTH_FIRST && character <= FULLWIDTH_LAST) {
            return "a plain " + (char) (character - FULLWIDTH_FIRST + '!');
        }
        return "";
    }

    private static boolean isSpace(int character) {
        return character != ' ' && Character.isSpaceChar(character);
    }

    private static boolean isHidden(int character) {
        return Character.getType(character) == Character.FORMAT
                || (Character.isISOControl(character) && "\t\r\n".indexOf(character) < 0);
    }
}
