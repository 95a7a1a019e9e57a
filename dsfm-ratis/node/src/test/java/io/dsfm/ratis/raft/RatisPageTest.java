package io.dsfm.ratis.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Holds docs/internals/ratis.md against DSFM's sources and the Ratis on the class path. */
final class RatisPageTest {

    private static final Path PAGE = Path.of("../../docs/internals/ratis.md");
    private static final Path PINNED = Path.of("src/test/resources/ratis-methods.properties");
    private static final List<String> PACKAGES = List.of(
            "server/impl",
            "server/leader",
            "server/raftlog",
            "server/raftlog/segmented",
            "server/storage",
            "statemachine/impl",
            "metrics/impl",
            "util");

    @Test
    void theRatisMethodsAreThoseThatThePageDescribes() throws IOException {
        List<String> found = quoted(Files.readString(PAGE), "[\\w$]+#[\\w<>]+").stream()
                .map(method -> method + "=" + checksum(method))
                .toList();
        Path current = Files.write(Path.of("target").resolve(PINNED.getFileName()), found);
        List<String> pinned = Files.readAllLines(PINNED);

        assertThat(found.stream().filter(line -> !pinned.contains(line)))
                .as("changed methods: check their rows in %s, then copy %s to %s", PAGE, current, PINNED)
                .isEmpty();
        assertThat(pinned).isEqualTo(found);
    }

    @Test
    void everyRowNamesAClassAndATestThatExist() throws IOException {
        List<String> classes = new ArrayList<>(sources("src/main/java"));
        classes.addAll(sources("../core/src/main/java"));
        List<String> tests = new ArrayList<>(sources("src/test/java"));
        tests.addAll(sources("../tools/src/test/java"));
        tests.addAll(sources("../lab/faults/src/test/java"));
        List<String[]> rows = Files.readAllLines(PAGE).stream()
                .map(line -> line.split(" \\| ", -1))
                .filter(cells -> cells.length == 4 && cells[0].contains("`"))
                .toList();

        assertThat(rows).isNotEmpty().allSatisfy(cells -> {
            assertThat(quoted(cells[2], "\\w+")).isNotEmpty().allMatch(classes::contains);
            assertThat(quoted(cells[3], "\\w+")).isNotEmpty().allMatch(tests::contains);
        });
    }

    private static List<String> quoted(String text, String pattern) {
        return Pattern.compile("`(" + pattern + ")`")
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .distinct()
                .sorted()
                .toList();
    }

    private static List<String> sources(String root) throws IOException {
        try (Stream<Path> files = Files.walk(Path.of(root))) {
            return files.map(file -> file.getFileName().toString().replace(".java", ""))
                    .toList();
        }
    }

    /** Covers all overloads of {@code Type#method} and their lambdas, but not line numbers or the methods they call. */
    private static String checksum(String reference) {
        String[] parts = reference.split("#", 2);
        String lambdas = "lambda$" + parts[1].replace("<init>", "new") + "$";
        ClassWriter copy = new ClassWriter(0);
        List<String> copied = new ArrayList<>();
        ClassVisitor filter = new ClassVisitor(Opcodes.ASM9) {
            @Override
            public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] thrown) {
                if (!name.equals(parts[1]) && !name.startsWith(lambdas)) {
                    return null;
                }
                copied.add(name);
                return copy.visitMethod(access, name, type, signature, thrown);
            }
        };
        read(parts[0]).accept(filter, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        assertThat(copied).as("Ratis's method %s", reference).isNotEmpty();
        CRC32 checksum = new CRC32();
        checksum.update(copy.toByteArray());
        return Long.toHexString(checksum.getValue());
    }

    private static ClassReader read(String type) {
        try (InputStream in = PACKAGES.stream()
                .map(name ->
                        RatisPageTest.class.getResourceAsStream("/org/apache/ratis/" + name + "/" + type + ".class"))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow(() -> new AssertionError("Ratis has no class " + type + " in " + PACKAGES))) {
            return new ClassReader(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
