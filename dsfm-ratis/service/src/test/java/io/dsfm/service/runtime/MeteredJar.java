package io.dsfm.service.runtime;

import com.google.gson.Gson;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.dsfm.ratis.jar.VariantJar;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Loads a service as a node does, so that its classes are metered. */
final class MeteredJar {

    private MeteredJar() {}

    static StateMachineProvider open(Class<?> service, Path directory) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        String libraries = Stream.of(service, ServiceMachine.class, Message.class, JsonFormat.class, Gson.class)
                .map(type ->
                        type.getProtectionDomain().getCodeSource().getLocation().toString())
                .collect(Collectors.joining(" "));
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, libraries);
        Path jar = Files.createTempFile(directory, "service", ".jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.putNextEntry(new JarEntry(ServiceList.PATH));
            out.write(service.getName().getBytes(StandardCharsets.UTF_8));
        }
        return VariantJar.open(jar, "bugs", "heap");
    }
}
