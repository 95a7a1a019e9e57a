package io.dsfm.ratis.cli.common;

import io.dsfm.ratis.application.jar.ApplicationClassPath;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Explains an {@link UnsupportedClassVersionError} as a usage error: a jar was compiled for a newer Java. */
public final class NewerClass {

    /** Matches the JVM's message, capturing the class name and its class file version. */
    private static final Pattern MESSAGE =
            Pattern.compile("(\\S+) has been compiled by .*?class file version (\\d+).*");

    /** The class file version minus the Java version: Java 17 writes version 61. */
    private static final int VERSION_ZERO = 44;

    private NewerClass() {}

    /** Returns the explanation if such an error is among the causes of {@code failure}. */
    public static Optional<String> describe(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnsupportedClassVersionError) {
                return Optional.of(describe(String.valueOf(cause.getMessage())));
            }
        }
        return Optional.empty();
    }

    private static String describe(String message) {
        Matcher matcher = MESSAGE.matcher(message);
        if (!matcher.matches()) {
            return message;
        }
        String name = matcher.group(1);
        int needed = Integer.parseInt(matcher.group(2)) - VERSION_ZERO;
        int present = Runtime.version().feature();
        ClassLoader loader = ApplicationClassPath.ofProcess()
                .loader()
                .orElse(Thread.currentThread().getContextClassLoader());
        return location(name, loader.getResource(name + ".class"))
                + " needs Java "
                + needed + ", but this is Java " + present + " from " + System.getProperty("java.home")
                + "; accepted: a jar compiled with '--release " + present + "', or JAVA_HOME pointing to JDK " + needed;
    }

    /** Returns the jar or directory that holds the class, or else the class name. */
    private static String location(String name, @Nullable URL url) {
        String text = url == null ? "" : url.toString();
        int end = text.lastIndexOf("!/" + name);
        if (text.startsWith("jar:file:") && end > 0) {
            return Path.of(URI.create(text.substring("jar:".length(), end))).toString();
        }
        return "class " + name.replace('/', '.') + (text.startsWith("file:") ? " in " + text.substring(5) : "");
    }
}
