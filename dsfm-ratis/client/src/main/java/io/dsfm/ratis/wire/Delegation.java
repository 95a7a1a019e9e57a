package io.dsfm.ratis.wire;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The voucher with which a gateway names the caller that it acts for. Both clients and nodes check the name. */
public final class Delegation {

    private static final String VOUCHER = "for ";
    private static final String TOKEN = "token:";

    /** The names that authentication can produce. Any other spelling would be a second identity of the same caller. */
    private static final Pattern NAME =
            Pattern.compile("[a-z0-9._*-]{1,255}|(?=[^:]+:)(?!dsfm:|" + TOKEN + ")[!-~]{1,255}");

    private static final Pattern SUBJECT = Pattern.compile("[^\\p{Cc}\\p{Cs}]+");
    private static final int SUBJECT_CHARS_MAX = 255;
    private static final int SHOWN_CHARS_MAX = 100;

    private Delegation() {}

    /**
     * Returns the voucher for a caller.
     *
     * @throws IllegalArgumentException if no client may act for such a name
     */
    public static String voucher(String caller) {
        String problem = problem(caller);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        return VOUCHER + caller;
    }

    public static boolean isVoucher(String voucher) {
        return voucher.startsWith(VOUCHER);
    }

    /** Returns the name in a voucher that {@link #isVoucher} accepts. */
    public static String caller(String voucher) {
        return voucher.substring(VOUCHER.length());
    }

    /** Returns why no client may act for this name, or null if a permission can allow that. */
    public static @Nullable String problem(String caller) {
        if (isName(caller)) {
            return null;
        }
        String shown = caller.length() > SHOWN_CHARS_MAX ? caller.substring(0, SHOWN_CHARS_MAX) + "..." : caller;
        return "invalid caller: name='" + shown.replaceAll("[^ -~]", "?")
                + "', accepted: a DNS name in lower case, a URI that does not start with 'dsfm:', or 'token:' and a"
                + " subject, of 1 to 255 characters";
    }

    private static boolean isName(String caller) {
        if (!caller.startsWith(TOKEN)) {
            return NAME.matcher(caller).matches();
        }
        String subject = caller.substring(TOKEN.length());
        return subject.length() <= SUBJECT_CHARS_MAX && SUBJECT.matcher(subject).matches();
    }
}
