package io.dsfm.ratis.node.instance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A real debugger holds a thread of another JVM. */
@Timeout(60)
final class BreakpointsTest {

    /** Prints the time that counts against a thread, whenever it reads a byte. */
    static final class Debugged {
        private Debugged() {}

        public static void main(String[] arguments) throws IOException {
            Thread instance = new Thread(new Semaphore(0)::acquireUninterruptibly, "instance");
            instance.setDaemon(true);
            instance.start();
            while (System.in.read() >= 0) {
                System.out.println(StallWatch.countedNanos(instance, 5));
            }
        }
    }

    @Test
    void noTimeCountsWhileADebuggerHoldsTheThread() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:0",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Debugged.class.getName())
                .start();
        try (BufferedReader output = process.inputReader(UTF_8)) {
            String port = output.readLine().replaceAll(".*: ", "");
            assertThat(ask(process, output)).isEqualTo("5");
            ThreadReference instance = attach(port).allThreads().stream()
                    .filter(thread -> thread.name().equals("instance"))
                    .findFirst()
                    .orElseThrow();

            instance.suspend();
            assertThat(ask(process, output)).isEqualTo("0");
            instance.resume();
            assertThat(ask(process, output)).isEqualTo("5");
        } finally {
            process.destroyForcibly();
        }
    }

    private static String ask(Process process, BufferedReader output) throws IOException {
        process.getOutputStream().write(1);
        process.getOutputStream().flush();
        return output.readLine();
    }

    private static VirtualMachine attach(String port) throws Exception {
        AttachingConnector connector = Bootstrap.virtualMachineManager().attachingConnectors().stream()
                .filter(each -> each.name().endsWith("SocketAttach"))
                .findFirst()
                .orElseThrow();
        var options = connector.defaultArguments();
        options.get("hostname").setValue("127.0.0.1");
        options.get("port").setValue(port);
        return connector.attach(options);
    }
}
