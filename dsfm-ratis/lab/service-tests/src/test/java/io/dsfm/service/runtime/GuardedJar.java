package io.dsfm.service.runtime;

import com.google.gson.Gson;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import example.poison.Bugs;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;

/** Loads a service as a node does, so that its classes are transformed. */
final class GuardedJar {

    private GuardedJar() {}

    static StateMachineProvider open(Class<?> service, Path directory) throws IOException {
        return VariantJar.open(write(service, directory), "bugs", "heap");
    }

    /** Writes a jar with the classes of {@link Bugs}. Until the library is packaged, ASM is not part of it. */
    static Path write(Class<?> service, Path directory) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        String libraries = Stream.of(
                        service,
                        Probe.class,
                        ServiceMachine.class,
                        Message.class,
                        JsonFormat.class,
                        Gson.class,
                        ClassReader.class,
                        ClassNode.class)
                .map(type ->
                        type.getProtectionDomain().getCodeSource().getLocation().toString())
                .collect(Collectors.joining(" "));
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, libraries);
        Path jar = Files.createTempFile(directory, "service", ".jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.putNextEntry(new JarEntry(ServiceList.PATH));
            out.write(service.getName().getBytes(StandardCharsets.UTF_8));
            for (Class<?> member : Bugs.class.getNestMembers()) {
                String path = member.getName().replace('.', '/') + ".class";
                out.putNextEntry(new JarEntry(path));
                try (InputStream in = member.getResourceAsStream("/" + path)) {
                    in.transferTo(out);
                }
            }
        }
        return jar;
    }
}
