package io.dsfm.ratis.jar;

import io.dsfm.statemachine.StateMachineProvider;
import java.util.regex.Pattern;

/** The classes that a variant shares with the program that loads it, even if it has copies of its own. */
final class SharedClasses {

    /** A pattern, because the build would relocate a plain package name along with DSFM's own copies of these libraries. */
    private static final Pattern LOGGING = Pattern.compile("(org\\.slf4j|ch\\.qos\\.logback)\\..*");

    private static final String API = StateMachineProvider.class.getPackageName();

    private SharedClasses() {}

    static boolean isApi(String name) {
        return name.lastIndexOf('.') == API.length() && name.startsWith(API);
    }

    /**
     * Whether the class belongs to SLF4J or Logback. Sharing them puts a variant's lines in the node's log. SLF4J's API is
     * backward compatible, so code compiled against an older version runs unchanged.
     */
    static boolean isLogging(String name) {
        return LOGGING.matcher(name).matches();
    }
}
