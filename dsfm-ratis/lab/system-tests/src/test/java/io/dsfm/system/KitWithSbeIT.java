package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test kit accepts the codecs that SBE generates. */
final class KitWithSbeIT {

    private static final String OPENS = "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED";

    private static final String SCHEMA = """
            <sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="codec" id="1" version="0">
                <types>
                    <composite name="messageHeader">
                        <type name="blockLength" primitiveType="uint16"/>
                        <type name="templateId" primitiveType="uint16"/>
                        <type name="schemaId" primitiveType="uint16"/>
                        <type name="version" primitiveType="uint16"/>
                    </composite>
                    <composite name="text">
                        <type name="length" primitiveType="uint8"/>
                        <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
                    </composite>
                </types>
                <sbe:message name="Total" id="1">
                    <field name="sum" id="1" type="int64"/>
                    <data name="note" id="2" type="text"/>
                </sbe:message>
            </sbe:messageSchema>
            """;

    private static final String MACHINE = """
            import codec.*;
            import io.dsfm.statemachine.*;
            import java.io.*;
            import java.nio.ByteBuffer;
            import org.agrona.concurrent.UnsafeBuffer;

            public final class Length implements StateMachineProvider, StateMachine {
                public String application() { return "length"; }
                public String variant() { return "plain"; }
                public int specificationVersion() { return 1; }
                public StateMachine create() { return new Length(); }
                public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
                    UnsafeBuffer in = new UnsafeBuffer(input, input.position(), input.remaining());
                    UnsafeBuffer out = new UnsafeBuffer(new byte[64]);
                    new TotalEncoder().wrapAndApplyHeader(out, 0, new MessageHeaderEncoder()).sum(in.capacity()).note("bytes");
                    String text = new TotalDecoder().wrapAndApplyHeader(out, 0, new MessageHeaderDecoder()).toString();
                    outputs.reply(text.getBytes(java.nio.charset.StandardCharsets.UTF_8));
                }
                public byte[] query(ByteBuffer query) { return new byte[0]; }
                public void writeSnapshot(OutputStream out) {}
                public void restoreSnapshot(InputStream in) {}
                public long digest() { return 0; }

                public static void main(String[] arguments) {
                    io.dsfm.statemachine.testkit.StateMachineTestKit.of(new Length()).count(100).run();
                    System.out.println("accepted");
                }
            }
            """;

    @Test
    void acceptsGeneratedCodecs(@TempDir Path directory) throws Exception {
        Workspace workspace = new Workspace(directory);
        String libraries = Workspace.path(Workspace.jars(Workspace.LIB, "(dsfm-statemachine-api|agrona).*")
                .toArray(Path[]::new));
        workspace.write("schema.xml", SCHEMA);
        workspace.write("sources/Length.java", MACHINE);
        String tool = Path.of("target/tools/sbe-tool.jar").toAbsolutePath() + ":" + libraries;
        workspace.java(OPENS, "-Dsbe.output.dir=sources", "-cp", tool, "uk.co.real_logic.sbe.SbeTool", "schema.xml");
        Path classes;
        try (Stream<Path> files = Files.walk(directory.resolve("sources"))) {
            classes = workspace.compile(
                    "-cp", libraries, files.filter(Files::isRegularFile).toArray(Path[]::new));
        }

        assertThat(workspace.java(OPENS, "-cp", classes + ":" + libraries, "Length"))
                .contains("accepted");
    }
}
