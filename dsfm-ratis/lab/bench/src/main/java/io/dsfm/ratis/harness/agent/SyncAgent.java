package io.dsfm.ratis.harness.agent;

import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.objectweb.asm.ClassReader;

/** The agent's entry point. */
public final class SyncAgent {

    private SyncAgent() {}

    /** Called by the JVM before {@code main}, with the path of the journal as the agent's argument. */
    public static void premain(String journal, Instrumentation instrumentation) throws IOException {
        SyncJournal.open(Path.of(journal));
        DiskControl.open(DiskControl.of(Path.of(journal)));
        instrumentation.addTransformer(new CallPatcher());
    }

    /** Writes a jar for {@code -javaagent} that refers to this module and ASM, and returns its absolute path. */
    public static Path writeJar(Path path) throws IOException {
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.CLASS_PATH, location(SyncAgent.class) + " " + location(ClassReader.class));
        attributes.putValue("Premain-Class", SyncAgent.class.getName());
        new JarOutputStream(Files.newOutputStream(path), manifest).close();
        return path.toAbsolutePath();
    }

    private static String location(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation().toString();
    }
}
