package io.dsfm.ratis.harness.agent;

import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.objectweb.asm.ClassReader;

/** The agent's entry point. */
public final class SyncAgent {

    private static final List<Class<?>> CLASSES = List.of(
            SyncAgent.class,
            CallPatcher.class,
            SyncJournal.class,
            DiskControl.class,
            DiskOutputStream.class,
            SimulatedDisk.class);

    private SyncAgent() {}

    /** Called by the JVM before {@code main}, with the path of the journal as the agent's argument. */
    public static void premain(String journal, Instrumentation instrumentation) throws IOException {
        SyncJournal.open(Path.of(journal));
        DiskControl.open(DiskControl.of(Path.of(journal)));
        instrumentation.addTransformer(new CallPatcher());
    }

    /**
     * Writes a jar for {@code -javaagent}, and returns its absolute path. It has this package and refers to ASM, so the rest
     * of the harness stays off the node's class path.
     */
    public static Path writeJar(Path path) throws IOException {
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.CLASS_PATH, location(ClassReader.class));
        attributes.putValue("Premain-Class", SyncAgent.class.getName());
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(path), manifest)) {
            for (Class<?> host : CLASSES) {
                for (Class<?> member : host.getNestMembers()) {
                    copy(member, jar);
                }
            }
        }
        return path.toAbsolutePath();
    }

    private static void copy(Class<?> type, JarOutputStream jar) throws IOException {
        String name = type.getName().replace('.', '/') + ".class";
        try (InputStream bytes = Objects.requireNonNull(type.getResourceAsStream("/" + name), name)) {
            jar.putNextEntry(new JarEntry(name));
            bytes.transferTo(jar);
        }
    }

    private static String location(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation().toString();
    }
}
