package io.dsfm.check.project;

import io.dsfm.ratis.application.jar.ApplicationClassPath;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.statemachine.testkit.MaelstromMapping;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A project's {@link MaelstromMapping} for one workload.
 *
 * @param classPath the application and its tests
 */
public record Mapping(String className, List<Path> classPath) {

    /**
     * Finds the only mapping for a workload.
     *
     * @param name the qualified or simple name of its class; empty for any
     */
    public static Mapping find(Project project, String workload, String name) throws CommandException, IOException {
        List<Path> classPath = Stream.concat(project.classPath().stream(), project.testClassPath().stream())
                .toList();
        ClassLoader loader =
                new ApplicationClassPath(Project.join(classPath)).loader().orElseThrow();
        Set<String> all = Implementations.of(MaelstromMapping.class, classPath, loader);
        if (all.isEmpty()) {
            throw CommandException.usage("found no MaelstromMapping in " + project.searchedPaths()
                    + "; write one among the tests as docs/start/maelstrom.md shows, and compile it with 'mvn package' or"
                    + " 'gradle build', or set --test-classpath");
        }
        Map<String, List<String>> byWorkload = new TreeMap<>();
        for (String each : all) {
            if (name.isEmpty() || Implementations.isNamed(each, name)) {
                byWorkload
                        .computeIfAbsent(workloadOf(each, loader), unused -> new ArrayList<>())
                        .add(each);
            }
        }
        if (byWorkload.isEmpty()) {
            throw CommandException.usage(
                    "--class is '" + name + "', which is no compiled MaelstromMapping; accepted: " + all);
        }
        List<String> chosen = byWorkload.getOrDefault(workload, List.of());
        if (chosen.isEmpty()) {
            throw CommandException.usage(
                    "no MaelstromMapping for the workload '" + workload + "'; found: " + byWorkload);
        }
        if (chosen.size() > 1) {
            throw CommandException.usage(
                    "the project has several mappings for " + workload + "; set --class to one of " + chosen);
        }
        return new Mapping(chosen.get(0), classPath);
    }

    private static String workloadOf(String className, ClassLoader loader) throws CommandException {
        try {
            Constructor<? extends MaelstromMapping> constructor = Class.forName(className, true, loader)
                    .asSubclass(MaelstromMapping.class)
                    .getDeclaredConstructor();
            constructor.setAccessible(true); // like a JUnit test, it need not be public
            return String.valueOf(constructor.newInstance().workload());
        } catch (NoSuchMethodException e) {
            throw CommandException.usage(className + " needs a constructor without arguments", e);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError | AssertionError e) {
            Throwable cause = e instanceof InvocationTargetException && e.getCause() != null ? e.getCause() : e;
            throw CommandException.usage("cannot create " + className + ": " + Application.explain(cause), e);
        }
    }
}
