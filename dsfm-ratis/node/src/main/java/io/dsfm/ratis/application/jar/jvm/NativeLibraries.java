package io.dsfm.ratis.application.jar.jvm;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/**
 * Loads a private copy of a native library, because the JVM lets only one class loader load a given file. {@link RedirectedCalls}
 * redirects the application's calls here.
 *
 * <p>The JVM binds a library to its caller's loader, so every loader defines this class again. It may use only the JDK.
 *
 * <p>Threading: thread-safe. Like the JDK, it loads one library at a time.
 */
public final class NativeLibraries {

    private static final Set<Path> LOADED = new HashSet<>();

    private NativeLibraries() {}

    /** Replaces {@link Runtime#loadLibrary}. */
    public static void loadLibrary(Runtime unused, String name) {
        loadLibrary(name);
    }

    /** Replaces {@link System#loadLibrary}. */
    public static void loadLibrary(String name) {
        for (String directory : System.getProperty("java.library.path", "").split(File.pathSeparator, -1)) {
            Path file = Path.of(directory, System.mapLibraryName(name));
            if (Files.isRegularFile(file)) {
                load(file.toAbsolutePath().toString());
                return;
            }
        }
        System.loadLibrary(name);
    }

    /** Replaces {@link Runtime#load}. */
    public static void load(Runtime unused, String file) {
        load(file);
    }

    /** Replaces {@link System#load}. */
    public static synchronized void load(String file) {
        Path library;
        try {
            library = Path.of(file).toRealPath();
        } catch (IOException e) {
            System.load(file); // throws the usual error
            return;
        }
        // Added first, because JNI_OnLoad may initialize a class that loads the library again.
        if (LOADED.add(library)) {
            try {
                loadCopyOrOriginal(library);
            } catch (RuntimeException | Error e) {
                LOADED.remove(library);
                throw e;
            }
        }
    }

    /** A copy cannot find dependencies by a path relative to itself, until the original has loaded them into the process. */
    private static void loadCopyOrOriginal(Path library) {
        try {
            loadCopy(library);
        } catch (IOException | UnsatisfiedLinkError ofCopy) {
            try {
                System.load(library.toString());
            } catch (UnsatisfiedLinkError ofOriginal) {
                loadCopyAgain(library, ofOriginal);
            }
        }
    }

    /** Another instance may have loaded the original meanwhile. */
    private static void loadCopyAgain(Path library, UnsatisfiedLinkError ofOriginal) {
        try {
            loadCopy(library);
        } catch (IOException | UnsatisfiedLinkError e) {
            throw new UnsatisfiedLinkError(ofOriginal.getMessage() + "; cannot load a copy either, which needs a"
                    + " java.io.tmpdir that is writable and not mounted noexec: " + e);
        }
    }

    private static void loadCopy(Path library) throws IOException {
        Path directory = Files.createTempDirectory("dsfm-native-").toAbsolutePath();
        Path copy = directory.resolve(library.getFileName()); // some libraries read their own name
        try {
            System.load(Files.copy(library, copy).toString());
        } finally {
            copy.toFile().delete(); // a loaded library stays mapped
            directory.toFile().delete();
        }
    }
}
