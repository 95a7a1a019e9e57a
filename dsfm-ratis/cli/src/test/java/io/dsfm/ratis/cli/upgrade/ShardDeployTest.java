package io.dsfm.ratis.cli.upgrade;

import static io.dsfm.ratis.cli.ShardNodes.requireExit;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import example.names.Names;
import example.names.NamesThree;
import example.names.NamesTwo;
import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.cli.Dsfm;
import io.dsfm.ratis.cli.ShardNodes;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(600)
final class ShardDeployTest {

    /** A class of each library that a service needs. The service library's jar has its own ASM. */
    private static final List<String> LIBRARIES = List.of(
            "io/dsfm/service/Service.class",
            "com/google/protobuf/Message.class",
            "com/google/protobuf/util/JsonFormat.class",
            "com/google/gson/Gson.class",
            "org/objectweb/asm/ClassReader.class",
            "org/objectweb/asm/tree/ClassNode.class");

    @TempDir
    Path folder;

    private ShardNodes shards;

    /** One test, because each step needs the versions that the last has left, and starting the shards takes seconds. */
    @Test
    void checksAllShardsFirstAndFinishesOrUndoesAPartialDeploy() throws Exception {
        jar(Names.class);
        String two = jar(NamesTwo.class);
        String three = jar(NamesThree.class);
        shards = new ShardNodes(folder, 2, "variants: [{variant: heap, jar: Names.jar}]\ndeploy: on\n");
        try (ShardNodes running = shards) {
            running.start();
            assertThat(deploy(1, "--rollback").err()).contains("nothing to roll back");
            switchesNoShardUnlessAllPass(two);
            finishesWhenRepeated(two);
            goesBackOnlyOnTheShardsThatHaveSwitched(three);
        }
    }

    private void switchesNoShardUnlessAllPass(String two) throws Exception {
        assertThat(deploy(0, two, "--no-shadow", "--activate", "--dry-run").out())
                .contains("names-1: the group can run version 2", "none was switched");
        assertThat(deploy(0, "--abandon").out())
                .contains("names-0: abandoned version 2", "names-1: abandoned version 2");

        CommandRun run = stopLastShardAt("names-0: the group can run version 2", two, "--no-shadow", "--activate");

        assertThat(run.err()).contains("version 1: names-0", "version unknown: names-1", "has switched no shard");
    }

    private void finishesWhenRepeated(String two) throws Exception {
        CommandRun run = stopLastShardAt("names-0: the group runs version 2", two, "--no-shadow", "--activate");
        assertThat(run.err()).contains("version 2: names-0", "version unknown: names-1", "Repeat the command");
        shards.awaitStatus(0, "different versions: version 1 on names-1; version 2 on names-0");

        assertThat(deploy(0, two, "--no-shadow", "--activate").out())
                .contains("names-0: the group already runs this jar", "all shards run version 2");

        assertThat(deploy(0, two, "--activate").out()).contains("all shards already run this jar");
    }

    private void goesBackOnlyOnTheShardsThatHaveSwitched(String three) {
        deploy(0, three, "--no-shadow", "--activate", "--shard=names-0");
        assertThat(deploy(0, "--rollback", "--dry-run").out()).contains("all shards can run version 2");

        assertThat(deploy(0, "--rollback").out())
                .contains("names-0: the group runs version 2 instead of 3")
                .doesNotContain("names-1");

        assertThat(deploy(0, "--rollback").out()).contains("already gone back to version 2");
        deploy(0, "--rollback", "--shard=names-1");
        assertThat(deploy(1, "--rollback").err())
                .contains("no common previous version", "version 2: names-0", "version 1: names-1");
    }

    private CommandRun deploy(int exitCode, String... options) {
        return requireExit(exitCode, run(new StringWriter(), options));
    }

    /** Stops the last shard as soon as the command prints a text, and starts it again once the command has failed. */
    private CommandRun stopLastShardAt(String text, String... options) throws Exception {
        StringWriter out = new StringWriter() {
            @Override
            public void flush() {
                if (toString().contains(text)) {
                    shards.stop(1);
                }
            }
        };
        CommandRun run = requireExit(4, run(out, options));
        shards.start(1);
        shards.awaitStatus(0);
        return run;
    }

    private CommandRun run(StringWriter out, String... options) {
        String[] arguments = shards.arguments(
                Stream.concat(Stream.of("deploy"), Stream.of(options)).toArray(String[]::new));
        StringWriter err = new StringWriter();
        int exitCode = Dsfm.commandLine(Map.of(), InputStream.nullInputStream(), arguments)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
        return new CommandRun(exitCode, out.toString(), err.toString());
    }

    /** Packs a version of the service. Its manifest names the libraries, which is quicker than to copy them. */
    private String jar(Class<? extends Names> service) throws IOException {
        ClassLoader loader = service.getClassLoader();
        Set<String> classPath = new LinkedHashSet<>();
        for (String resource : LIBRARIES) {
            for (URL url : Collections.list(loader.getResources(resource))) {
                classPath.add(url.toString().replace(resource, "").replaceFirst("^jar:(.*)!/$", "$1"));
            }
        }
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, String.join(" ", classPath));
        Path jar = folder.resolve(service.getSimpleName() + ".jar");
        try (var out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            for (Class<?> type : new LinkedHashSet<>(List.of(service, Names.class, Names.Proto.class))) {
                String name = type.getName().replace('.', '/') + ".class";
                out.putNextEntry(new JarEntry(name));
                try (InputStream in = loader.getResourceAsStream(name)) {
                    in.transferTo(out);
                }
            }
            out.putNextEntry(new JarEntry("META-INF/dsfm/services"));
            out.write(service.getName().getBytes(UTF_8));
        }
        return jar.toString();
    }
}
