package io.dsfm.ratis.cli.pairs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.EnumValue;
import com.google.protobuf.Message;
import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.service.Context;
import io.dsfm.service.OnReply;
import io.dsfm.service.Outcome;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Deploys jars with the service library of version 1.0, whose reply handlers get all calls with their request type. */
@Tag("slow")
@Timeout(300)
final class AmbiguousJarTest {

    private static final String AMBIGUITY = "handler=onCredit, version=%d, methods=[Credit, Read]";

    public static class Base {
        public EnumValue credit(EnumValue request) {
            return request;
        }

        public EnumValue read(EnumValue request) {
            return request;
        }

        @OnReply
        public void onCredit(EnumValue request, Outcome<EnumValue> outcome) {}
    }

    public static class CallsTwoMethods extends Base {
        public EnumValue pay(EnumValue request, Context context) {
            context.send("Credit", request);
            context.send("Read", request);
            return request;
        }
    }

    @Service(application = "teller", proto = Teller.class, version = 1)
    public static final class Ambiguous1 extends CallsTwoMethods {
        public Ambiguous1(State state) {}
    }

    @Service(application = "teller", proto = Teller.class, version = 2)
    public static final class Ambiguous2 extends CallsTwoMethods {
        public Ambiguous2(State state) {}
    }

    @Service(application = "teller", proto = Teller.class, version = 2)
    public static final class Clear2 extends Base {
        public Clear2(State state) {}

        public EnumValue pay(EnumValue request, Context context) {
            context.send("Credit", request);
            return request;
        }
    }

    @TempDir
    Path folder;

    private Path config;
    private DsfmNode node;

    @BeforeEach
    void startAmbiguousVersion() throws Exception {
        try (ZipFile zip = new ZipFile("../lab/system-tests/src/test/stored/format-5.zip")) {
            Files.copy(zip.getInputStream(zip.getEntry("lib/dsfm-service.jar")), folder.resolve("library.jar"));
        }
        List<Integer> ports = FreePorts.find(2);
        config = Files.writeString(
                folder.resolve("n1.yaml"), """
                group: teller
                node: n1
                data-directory: data
                application: teller
                variants: [{variant: heap, jar: '%s'}]
                deploy: on
                members: [{node: n1, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d'}]
                """.formatted(jar(Ambiguous1.class), ports.get(0), ports.get(1)));
        node = DsfmNode.start(NodeConfigReader.read(config), new StateMachineCatalog(List.of()));
        Tellers.run(0, "submit", "--config=" + config, "Credit", "{}");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void refusesAnAmbiguousVersionButNeitherItsCorrectionNorARollback() throws Exception {
        assertThat(deploy(1, jar(Ambiguous2.class), "--activate", "--no-shadow").err())
                .contains("nothing was changed", AMBIGUITY.formatted(2));

        CommandRun corrected = deploy(0, jar(Clear2.class), "--activate", "--no-shadow");
        assertThat(corrected.out()).contains("the group runs version 2");
        assertThat(corrected.err()).doesNotContain("ambiguous");

        CommandRun back = deploy(0, "--rollback");
        assertThat(back.out()).contains("the group runs version 1");
        assertThat(back.err()).containsOnlyOnce(AMBIGUITY.formatted(1));
    }

    @Test
    void anOperatorCanAcceptAHandlerThatIsSharedOnPurpose() throws Exception {
        CommandRun run = deploy(0, jar(Ambiguous2.class), "--activate", "--no-shadow", "--allow-breaking-changes");

        assertThat(run.out()).contains("the group runs version 2");
        assertThat(run.err()).containsOnlyOnce(AMBIGUITY.formatted(2));
    }

    private CommandRun deploy(int exitCode, String... arguments) {
        return Tellers.run(
                exitCode,
                Stream.concat(Stream.of("deploy", "--config=" + config), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    private String jar(Class<?> service) throws IOException, ClassNotFoundException {
        String others = Stream.of(
                        service,
                        Message.class,
                        Class.forName("com.google.protobuf.util.JsonFormat"),
                        Class.forName("com.google.gson.Gson"))
                .map(type ->
                        type.getProtectionDomain().getCodeSource().getLocation().toString())
                .collect(Collectors.joining(" "));
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes()
                .put(Attributes.Name.CLASS_PATH, folder.resolve("library.jar").toUri() + " " + others);
        Path jar = folder.resolve(service.getSimpleName() + ".jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.putNextEntry(new JarEntry("META-INF/dsfm/services"));
            out.write(service.getName().getBytes(UTF_8));
        }
        return jar.toString();
    }
}
