package io.dsfm.ratis.application.jar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.node.LedgerProviders;
import io.dsfm.statemachine.StateMachine;
import io.netty.buffer.ByteBuf;
import io.netty.util.Version;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

final class ApplicationClassPathTest {

    @TempDir
    private Path directory;

    @Test
    void aLibraryThatTheApplicationBringsIsNotCompletedFromDsfms() throws Exception {
        ClassLoader loader = bringing(Version.class);

        assertThat(loader.loadClass(Version.class.getName()).getClassLoader()).isSameAs(loader);
        assertThatThrownBy(() -> loader.loadClass(ByteBuf.class.getName())).isInstanceOf(ClassNotFoundException.class);
        assertThat(loader.getResource(file(ByteBuf.class))).isNull();
    }

    @Test
    void aLibraryThatItDoesNotBringIsLent() throws Exception {
        assertThat(bringing().loadClass(ByteBuf.class.getName())).isSameAs(ByteBuf.class);
    }

    @Test
    void itsCopiesOfTheApiAndOfLoggingAreIgnored() throws Exception {
        ClassLoader loader = bringing(StateMachine.class, Logger.class);

        assertThat(loader.loadClass(StateMachine.class.getName())).isSameAs(StateMachine.class);
        assertThat(loader.loadClass(Logger.class.getName())).isSameAs(Logger.class);
    }

    @Test
    void dsfmsServicesAndNativeLibrariesAreHidden() throws Exception {
        for (String name : List.of(
                "META-INF/services/org.slf4j.spi.SLF4JServiceProvider",
                "META-INF/native/libnetty_transport_native_epoll_x86_64.so")) {
            assertThat(getClass().getClassLoader().getResource(name)).isNotNull();
            assertThat(Collections.list(bringing().getResources(name))).isEmpty();
        }
    }

    @Test
    void childProcessesGetAbsolutePathsWithWildcardsExpanded() throws Exception {
        for (String name : List.of("b.JAR", "a.jar", "notes.txt")) {
            Files.createFile(directory.resolve(name));
        }
        String given = String.join(File.pathSeparator, "app.jar", directory + "/*", "missing/*");

        assertThat(new ApplicationClassPath(given).jvmOptions())
                .containsExactly("-Ddsfm.classpath="
                        + String.join(
                                File.pathSeparator,
                                Path.of("app.jar").toAbsolutePath().toString(),
                                directory.resolve("a.jar").toString(),
                                directory.resolve("b.JAR").toString()));
        assertThat(new ApplicationClassPath("").jvmOptions()).isEmpty();
    }

    @Test
    void aCopyOfABundledApplicationReplacesAllOfItsVariants() {
        assertThat(variantsWithOwn(new LedgerProviders.Plain().variant())).containsExactly("Own");
    }

    @Test
    void aNewVariantOfABundledApplicationIsAdded() {
        assertThat(variantsWithOwn("another")).contains("Own", "Plain", "Other");
    }

    /** Returns the provider classes of the tests' ledger, if the application brings one with this variant name. */
    private List<String> variantsWithOwn(String variant) {
        String application = new LedgerProviders.Plain().application();
        Path jar = Releases.compile(directory.resolve("own.jar"), "org.acme.Own", """
                package org.acme;
                public class Own implements io.dsfm.statemachine.StateMachineProvider {
                    public String application() { return "%s"; }
                    public String variant() { return "%s"; }
                    public int specificationVersion() { return 1; }
                    public io.dsfm.statemachine.StateMachine create() { return null; }
                }
                """.formatted(application, variant));
        return Variants.all(new ApplicationClassPath(jar.toString())).stream()
                .filter(provider -> provider.application().equals(application))
                .map(provider -> Variants.classOf(provider).getSimpleName())
                .toList();
    }

    private ClassLoader bringing(Class<?>... classes) throws IOException {
        for (Class<?> type : classes) {
            Path copy = directory.resolve(file(type));
            Files.createDirectories(copy.getParent());
            try (InputStream in = type.getClassLoader().getResourceAsStream(file(type))) {
                Files.copy(in, copy);
            }
        }
        return new ApplicationClassPath(directory.toString()).loader().orElseThrow();
    }

    private static String file(Class<?> type) {
        return type.getName().replace('.', '/') + ".class";
    }
}
