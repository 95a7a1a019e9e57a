package io.dsfm.ratis.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.concurrent.Semaphore;

/**
 * An application that replies with the words it gets and counts them. Its bugs are the inputs {@code throw}, {@code hang},
 * {@code hang later} and {@code halt}, which ends the JVM.
 */
public class EchoProvider implements StateMachineProvider {

    static final int HALT_EXIT_CODE = 99;

    @Override
    public String application() {
        return "echo";
    }

    @Override
    public String variant() {
        return "plain";
    }

    @Override
    public int specificationVersion() {
        return 1;
    }

    @Override
    public StateMachine create() {
        return new Echo(false);
    }

    @Override
    public TextFormat textFormat() {
        return new TextFormat() {
            @Override
            public byte[] parseInput(String text) {
                return text.getBytes(UTF_8);
            }

            @Override
            public byte[] parseQuery(String text) {
                return text.getBytes(UTF_8);
            }

            @Override
            public String formatInput(ByteBuffer input) {
                return formatReply(input);
            }

            @Override
            public String formatReply(ByteBuffer reply) {
                return UTF_8.decode(reply.duplicate()).toString();
            }

            @Override
            public String formatAnswer(ByteBuffer answer) {
                return formatReply(answer);
            }
        };
    }

    /** Another variant, which does the same. */
    public static final class Second extends EchoProvider {

        @Override
        public String variant() {
            return "second";
        }
    }

    /** A variant that shouts its reply to an input that begins with {@code differ}. */
    public static final class Crooked extends EchoProvider {

        @Override
        public String variant() {
            return "crooked";
        }

        @Override
        public StateMachine create() {
            return new Echo(true);
        }
    }

    static class Echo implements StateMachine {

        private final boolean isCrooked;
        long count;

        Echo(boolean isCrooked) {
            this.isCrooked = isCrooked;
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            byte[] bytes = new byte[input.remaining()];
            input.get(bytes);
            String text = new String(bytes, UTF_8);
            if (text.equals("throw")) {
                throw new IllegalStateException("injected");
            }
            if (text.equals("halt")) {
                Runtime.getRuntime().halt(HALT_EXIT_CODE);
            } else if (text.equals("hang")) {
                new Semaphore(0).acquireUninterruptibly();
            } else if (text.equals("hang later")) {
                outputs.scheduleTimer(1, context.timestampNanos());
            }
            count++;
            outputs.reply(
                    isCrooked && text.startsWith("differ")
                            ? text.toUpperCase(Locale.ROOT).getBytes(UTF_8)
                            : bytes);
        }

        @Override
        public void onTimer(InputContext context, long timerId, Outputs outputs) {
            new Semaphore(0).acquireUninterruptibly();
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return Long.toString(count).getBytes(UTF_8);
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(count);
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }

        @Override
        public long digest() {
            return Digest64.mix(count);
        }
    }
}
