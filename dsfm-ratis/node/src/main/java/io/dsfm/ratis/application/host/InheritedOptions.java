package io.dsfm.ratis.application.host;

import io.dsfm.ratis.config.ProcessOptions;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Selects the JVM options that an application may rely on, for a child JVM that the user has not configured. */
public final class InheritedOptions {

    private static final Pattern INHERITED =
            Pattern.compile("(-D|--add-|--enable-|-Xss|-XX:MaxDirectMemorySize).*", Pattern.DOTALL);

    /** The properties among them that would make the child take the node's ports or log files. */
    private static final Pattern EXCLUSIVE =
            Pattern.compile("-D(com\\.sun\\.management|logback|log4j|java\\.util\\.logging).*");

    private static final List<String> VARIABLES = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    private InheritedOptions() {}

    /** Returns those with which an instance runs: in the given process, or in the node for null. */
    public static List<String> ofInstance(@Nullable ProcessOptions own) {
        Stream<String> ofNode = own == null || Stagger.inherits(own) ? ofThisJvm() : Stream.empty();
        return Stream.concat(ofNode, own == null ? Stream.empty() : select(own.options()))
                .toList();
    }

    /** Returns the node's, apart from those in its environment. A child gets that too, and its command line would show passwords. */
    static List<String> forCommandLine() {
        return ofThisJvm()
                .filter(option -> environment().noneMatch(value -> value.contains(option)))
                .toList();
    }

    /** Returns the variables from which every JVM takes options, without their quotes. */
    static Stream<String> environment() {
        return VARIABLES.stream()
                .map(name -> System.getenv().getOrDefault(name, "").replaceAll("[\"']", ""));
    }

    private static Stream<String> ofThisJvm() {
        return select(ManagementFactory.getRuntimeMXBean().getInputArguments());
    }

    private static Stream<String> select(List<String> options) {
        return options.stream()
                .filter(INHERITED.asMatchPredicate())
                .filter(EXCLUSIVE.asMatchPredicate().negate());
    }
}
