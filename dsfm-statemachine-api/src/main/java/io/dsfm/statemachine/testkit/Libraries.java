package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.internal.OnDiskMachine;
import java.net.URL;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Tells an application's classes from those of its libraries, which may read the environment, files and clocks while their
 * classes initialize. If that affects an output, the runs in child JVMs show it.
 *
 * <p>A class belongs to the application if it is in the same jar as the provider or the state machine, in a class directory,
 * or under the same domain name, such as {@code com.example}.
 */
final class Libraries {

    /** Logging writes files, reads the clock and starts threads, but returns nothing of that to its caller. */
    private static final List<String> LOGGING = List.of(
            "org.slf4j.",
            "ch.qos.logback.",
            "org.apache.logging.",
            "org.apache.commons.logging.",
            "java.util.logging.");

    /**
     * Serializers can reach a clock or a file from almost any call, through the code for types that the application does not
     * use. They also seed hash tables and detect cycles by identity, without effect on their output.
     */
    private static final List<String> SERIALIZERS =
            List.of("com.google.protobuf.", "com.fasterxml.jackson.", "tools.jackson.");

    /** Libraries even if they are packaged in the application's jar. */
    private static final List<String> KNOWN = Stream.of(
                    LOGGING, SERIALIZERS, List.of("org.agrona.", "uk.co.real_logic.sbe."))
            .flatMap(List::stream)
            .toList();

    private static final List<String> JDK = List.of("java.", "javax.", "jdk.", "sun.", "com.sun.");

    private static final List<String> ON_DISK_WRAPPER = Stream.of(
                    "OnDiskMachine", "MachineDirectories", "CheckpointFiles")
            .map(name -> OnDiskMachine.class.getPackageName() + "." + name)
            .toList();

    private final List<Class<?>> roots;
    private final Map<String, Boolean> ofApplication = new HashMap<>();

    /** Takes classes that are known to be the application's. */
    Libraries(List<Class<?>> roots) {
        this.roots = roots;
    }

    static boolean isJdk(String type) {
        return isIn(JDK, type);
    }

    static boolean isLogging(String type) {
        return isIn(LOGGING, type);
    }

    /** Whether the bytecode scan trusts the class instead of reading it. */
    static boolean isTrusted(String type) {
        return isLogging(type) || isIn(SERIALIZERS, type);
    }

    /** Whether the class is among those with which DSFM manages a machine's directory. */
    static boolean isOnDiskWrapper(String type) {
        return isIn(ON_DISK_WRAPPER, type);
    }

    private static boolean isIn(List<String> prefixes, String type) {
        return prefixes.stream().anyMatch(type::startsWith);
    }

    boolean isApplication(String type) {
        return ofApplication.computeIfAbsent(
                type,
                name -> !isJdk(name) && !isIn(KNOWN, name) && roots.stream().anyMatch(root -> isBeside(root, name)));
    }

    private static boolean isBeside(Class<?> root, String type) {
        String place = place(root, type);
        return domain(type).equals(domain(root.getName()))
                || place.startsWith("file:")
                || place.equals(place(root, root.getName()));
    }

    /** Returns the first two parts of the package name, which are empty for the unnamed package. */
    private static List<String> domain(String type) {
        List<String> parts = List.of(type.split("\\.", -1));
        return parts.subList(0, Math.min(2, parts.size() - 1));
    }

    /** Returns the URL of the jar or directory that holds a class, or the empty string for a generated class. */
    private static String place(Class<?> root, String type) {
        String file = type.replace('.', '/') + ".class";
        URL url = loaderOf(root).getResource(file);
        return url == null ? "" : url.toString().replace(file, "");
    }

    static ClassLoader loaderOf(Class<?> type) {
        return Objects.requireNonNullElse(type.getClassLoader(), ClassLoader.getSystemClassLoader());
    }
}
