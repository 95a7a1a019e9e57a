package io.dsfm.ratis.cli.call;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.cli.EchoProvider;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.embedded.EmbeddedNode;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How {@code dsfm submit} and {@code dsfm tail} show events with an audience. */
@Tag("slow")
@Timeout(300)
final class AudienceCommandsTest {

    private static final String SECRET = "aaaaaaaa";
    private static final String LETTER = "bbbbbbbb";
    private static final String NEWS = "cccccccc";
    private static final String DONE = "dddddddd";

    private final List<Integer> ports = FreePorts.find(2);

    /** Sends a letter to the name in its input. */
    private static final class Letters implements StateMachine {

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            outputs.event(Audience.FOLLOWERS, 1, HexFormat.of().parseHex(SECRET));
            outputs.event(
                    Audience.named(UTF_8.decode(input).toString()),
                    2,
                    HexFormat.of().parseHex(LETTER));
            outputs.event(Audience.EVERYBODY, 3, HexFormat.of().parseHex(NEWS));
            outputs.reply(HexFormat.of().parseHex(DONE));
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return new byte[0];
        }

        @Override
        public long digest() {
            return 1;
        }

        @Override
        public void writeSnapshot(OutputStream out) {}

        @Override
        public void restoreSnapshot(InputStream in) {}
    }

    @Test
    void eachCommandShowsItsOwnView(@TempDir Path directory) throws Exception {
        EchoProvider letters = new EchoProvider() {
            @Override
            public StateMachine create() {
                return new Letters();
            }
        };
        var builder = EmbeddedNode.builder()
                .group("letters")
                .dataDirectory(directory)
                .member("n0", address(0), address(1))
                .variants(letters);
        try (EmbeddedNode node = builder.start();
                GroupClient client = GroupClient.connect(
                        node.clientOptions().deadline(Duration.ofMinutes(2)).build())) {
            client.ready().join();
            assertThat(run("submit", HexFormat.of().formatHex("bob".getBytes(UTF_8)))
                            .out())
                    .contains(DONE, NEWS)
                    .doesNotContain(SECRET, LETTER);
            assertThat(tail().out())
                    .containsSubsequence(DONE, SECRET, "for followers", LETTER, "for [bob]", NEWS, "for everybody");
            assertThat(tail("--own").out()).contains(NEWS).doesNotContain(DONE, SECRET, LETTER, "timer");
            assertThat(tail("--for=bob", "--json").out())
                    .contains(LETTER, NEWS, "\"callers\":[\"bob\"]")
                    .doesNotContain(DONE, SECRET, "timerId", "chainDigest");
            assertThat(tail("--own", "--client=1").err()).contains("cannot be combined");
        }
    }

    private CommandRun tail(String... options) {
        return run(
                "tail",
                Stream.concat(Stream.of("--from=1", "--count=1"), Stream.of(options))
                        .toArray(String[]::new));
    }

    private CommandRun run(String command, String... arguments) {
        Stream<String> start = Stream.of(command, "--hex", "--deadline=2m", "--nodes", address(1));
        return CommandRun.of(Stream.concat(start, Stream.of(arguments)).toArray(String[]::new));
    }

    private String address(int port) {
        return "127.0.0.1:" + ports.get(port);
    }
}
