package io.dsfm.check.project;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.statemachine.internal.CheckPlan;
import io.dsfm.statemachine.testkit.FaultCheck;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Finds a project's {@link FaultCheck}. It needs no registration, which would be easy to forget without noticing. */
final class CheckClasses {

    private static final String SUFFIX = ".class";

    private CheckClasses() {}

    /**
     * Returns the plan of the named class, or else of the only implementation on the class path.
     *
     * @param name a qualified or simple name; empty to search
     */
    static Optional<Found> find(List<Path> classPath, ClassLoader loader, String name)
            throws CommandException, IOException {
        if (name.contains(".")) {
            return Optional.of(create(name, loader));
        }
        List<String> all = List.copyOf(implementations(FaultCheck.class, classPath, loader));
        List<String> chosen = all.stream()
                .filter(each -> name.isEmpty() || each.matches("(.*[.$])?" + Pattern.quote(name)))
                .toList();
        if (chosen.size() == 1) {
            return Optional.of(create(chosen.get(0), loader));
        }
        if (chosen.size() > 1) {
            throw CommandException.usage("the project has several FaultChecks; set --class to one of " + chosen);
        }
        if (!name.isEmpty()) {
            throw CommandException.usage(
                    "--class is '" + name + "', which is no compiled FaultCheck; accepted: " + all);
        }
        return Optional.empty();
    }

    /** A class and the plan of its kit. */
    record Found(String name, CheckPlan plan) {}

    private static Found create(String name, ClassLoader loader) throws CommandException {
        try {
            Class<?> type = Class.forName(name, true, loader);
            if (!FaultCheck.class.isAssignableFrom(type)) {
                throw CommandException.usage("--class is '" + name + "', which does not implement FaultCheck");
            }
            Constructor<? extends FaultCheck> constructor =
                    type.asSubclass(FaultCheck.class).getDeclaredConstructor();
            constructor.setAccessible(true); // like a JUnit test, it need not be public
            return new Found(name, constructor.newInstance().kit().plan());
        } catch (ClassNotFoundException e) {
            throw CommandException.usage("no class '" + name + "'; compile the tests, or set --test-classpath", e);
        } catch (NoSuchMethodException e) {
            throw CommandException.usage(name + " needs a constructor without arguments", e);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError | AssertionError e) {
            Throwable cause = e instanceof InvocationTargetException && e.getCause() != null ? e.getCause() : e;
            throw CommandException.usage("cannot get the kit of " + name + ": " + Application.explain(cause), e);
        }
    }

    private static Set<String> implementations(Class<?> base, List<Path> classPath, ClassLoader loader)
            throws CommandException, IOException {
        String mention = constant(base);
        Set<String> mentioning = new TreeSet<>();
        for (Path entry : classPath) {
            if (Files.isDirectory(entry)) {
                addMentioning(entry, mention, mentioning);
            } else {
                try (FileSystem jar = FileSystems.newFileSystem(entry)) {
                    addMentioning(jar.getPath("/"), mention, mentioning);
                }
            }
        }
        Set<String> found = new TreeSet<>();
        for (String name : mentioning) {
            try {
                Class<?> type = Class.forName(name, false, loader);
                if (type.equals(base) || !base.isAssignableFrom(type)) {
                    continue;
                }
                if (Modifier.isAbstract(type.getModifiers())) {
                    found.addAll(implementations(type, classPath, loader));
                } else {
                    found.add(name);
                }
            } catch (ClassNotFoundException | LinkageError e) {
                // Skipping it would pass a check without the user's invariants.
                throw CommandException.usage("cannot load " + name + ": " + Application.explain(e), e);
            }
        }
        return found;
    }

    /** Returns a type's name as it occurs in the class file of every direct subtype, after the low byte of its length. */
    private static String constant(Class<?> type) {
        byte[] name = type.getName().replace('.', '/').getBytes(StandardCharsets.UTF_8);
        return (char) (name.length & 0xff) + new String(name, StandardCharsets.ISO_8859_1);
    }

    private static void addMentioning(Path root, String mention, Set<String> names) throws IOException {
        for (Path file : FileTree.files(root)) {
            String path = root.relativize(file).toString();
            if (path.endsWith(SUFFIX)
                    && Files.readString(file, StandardCharsets.ISO_8859_1).contains(mention)) {
                names.add(path.substring(0, path.length() - SUFFIX.length()).replace('/', '.'));
            }
        }
    }
}
