package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.application.host.RemoteMachines;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.template.Sample;
import io.dsfm.ratis.template.SampleFolder;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program in docs/reference/process-protocol.md does what the counter does that {@code dsfm new} writes. */
@Tag("slow")
final class ProcessProtocolPageTest {

    private static final Path PAGE = Path.of("../../docs/reference/process-protocol.md");
    private static final Pattern PROGRAM = Pattern.compile("(?s)```python\\n(.*?)```");
    private static final long SEED = 7;
    private static final int OUTPUT_BYTES = 1 << 16;

    @TempDir
    private Path directory;

    @Test
    void theProgramIsAVariantOfTheCounter() throws Exception {
        assumeTrue(isPythonHere(), "no python3 here");
        Matcher program = PROGRAM.matcher(Files.readString(PAGE));
        assertThat(program.find()).isTrue();
        Path file = Files.writeString(directory.resolve("counter.py"), program.group(1));
        StateMachineProvider counter = counter();
        ProcessOptions python =
                new ProcessOptions(null, List.of(), List.of("python3", file.toString()), ProcessOptions.NEVER);
        RemoteMachines machines = new RemoteMachines(
                InstanceProfile.of("python").in(python), python, counter, OUTPUT_BYTES, Duration.ofSeconds(30));
        try {
            Replica here = new Replica(counter.create(), OUTPUT_BYTES);
            Replica there = new Replica(machines.create(), OUTPUT_BYTES);
            RandomGenerator random =
                    RandomGeneratorFactory.of("L64X128MixRandom").create(SEED);
            for (int index = 1; index < 200; index++) {
                InputBatch batch = batch(index, random);
                assertThat(outputs(there, batch)).as("index %d", index).isEqualTo(outputs(here, batch));
                assertThat(there.digest()).isEqualTo(here.digest());
            }
            assertThat(there.query("", new byte[0])).isEqualTo(here.query("", new byte[0]));
            assertThat(there.query("", new byte[1])).isEqualTo(here.query("", new byte[1]));
            assertThat(snapshot(there)).isEqualTo(snapshot(here));

            Replica restored = new Replica(machines.create(), OUTPUT_BYTES);
            assertThat(restored.digest()).isEqualTo(new Replica(counter.create(), OUTPUT_BYTES).digest());
            restored.restoreSnapshot(new ByteArrayInputStream(snapshot(here)));
            assertThat(restored.digest()).isEqualTo(here.digest());
        } finally {
            machines.close();
        }
    }

    private static boolean isPythonHere() throws InterruptedException {
        try {
            return new ProcessBuilder("python3", "--version").start().waitFor() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    private StateMachineProvider counter() throws IOException {
        new SampleFolder(Sample.COUNTER, "counter", Sample.COUNTER.packageName(), "").write(directory);
        Path classes = directory.resolve("target/classes");
        JavaFolder.compile(directory.resolve("src/main"), classes);
        URL[] urls = {
            classes.toUri().toURL(),
            directory.resolve("src/main/resources/").toUri().toURL()
        };
        return ServiceLoader.load(StateMachineProvider.class, new URLClassLoader(urls)).stream()
                .map(ServiceLoader.Provider::get)
                .filter(provider -> provider.variant().equals("long"))
                .findFirst()
                .orElseThrow();
    }

    /** Numbers of all sizes, so that some sums have no room, and inputs that are none. */
    private static InputBatch batch(long index, RandomGenerator random) {
        List<Input> inputs = new ArrayList<>(List.of(new Input.OpenSession(index, 1)));
        for (int i = 1; i <= 20; i++) {
            inputs.add(new Input.Submit(
                    index,
                    index,
                    i,
                    0,
                    false,
                    random.nextInt(50),
                    random.nextInt(4) == 0 ? 3 : 8,
                    ReleaseLevel.LOCAL,
                    Owner.NONE,
                    null,
                    ""));
        }
        ByteBuffer bytes = ByteBuffer.allocate(64);
        while (bytes.hasRemaining()) {
            bytes.putLong(random.nextLong() >> random.nextInt(64));
        }
        return InputBatch.of(1, index, index, inputs, bytes.array());
    }

    private static List<Long> outputs(Replica replica, InputBatch batch) {
        List<Long> digests = new ArrayList<>();
        replica.execute(batch, outcome -> digests.add(outcome.chainDigest()));
        return digests;
    }

    private static byte[] snapshot(Replica replica) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        replica.writeSnapshot(out);
        return out.toByteArray();
    }
}
