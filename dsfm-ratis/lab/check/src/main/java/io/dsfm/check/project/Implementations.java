package io.dsfm.check.project;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Searches a class path for the implementations of an interface, and loads only the classes that mention it. */
final class Implementations {

    private static final String SUFFIX = ".class";

    private Implementations() {}

    /** Whether a class has this qualified or simple name. */
    static boolean isNamed(String className, String name) {
        return className.matches("(.*[.$])?" + Pattern.quote(name));
    }

    /** Returns the sorted names of the concrete subtypes. */
    static Set<String> of(Class<?> base, List<Path> classPath, ClassLoader loader)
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
                    found.addAll(of(type, classPath, loader));
                } else {
                    found.add(name);
                }
            } catch (ClassNotFoundException | LinkageError e) {
                // Skipping it would pass a check without the user's invariants, or hide a mapping.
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
