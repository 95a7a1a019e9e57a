package io.dsfm.ratis.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.machine.MachineCall;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How a fault names the application's method and stack. */
final class FaultTest {

    private static final MachineCall CALL = new MachineCall(MachineCall.Kind.INPUT, 1, 12, 9, 7);

    private static Fault fault(String message, int regexFrames) {
        Throwable cause = new IllegalStateException(message);
        cause.setStackTrace(Stream.concat(
                        Collections.nCopies(regexFrames, "java.util.regex.Pattern$Loop.match").stream(),
                        Stream.of(
                                "com.example.Names.check",
                                "com.example.Ledger.open",
                                "io.dsfm.service.runtime.Dispatcher.call",
                                "io.dsfm.ratis.core.base.replica.MachineSlot.execute",
                                "java.lang.Thread.run"))
                .map(name -> new StackTraceElement(
                        "app",
                        null,
                        null,
                        name.substring(0, name.lastIndexOf('.')),
                        name.substring(name.lastIndexOf('.') + 1),
                        "A.java",
                        1))
                .toArray(StackTraceElement[]::new));
        return new Fault(Fault.Kind.STALLED, CALL, cause);
    }

    @Test
    void theMethodIsTheOneThatTheLibraryNamesOrElseTheApplicationsOutermost() {
        for (String message : List.of(
                "the handler returned null: method=Open; return a response",
                "the group failed the call, because it exceeded a limit: method=Open; see the log",
                "io.dsfm.service.guard.Aborted: the call took too long: method=Open; advice")) {
            assertThat(fault(message, 0).method()).isEqualTo("Open");
        }
        assertThat(fault("the group failed the call: method=reply:bank.Credit; see the log", 0)
                        .method())
                .isEqualTo("reply:bank.Credit");
        assertThat(fault("no name", 1)).hasToString("stalled in an input: method=Ledger.open, sequence=7, index=12");
    }

    @Test
    void theStatusHasNothingOfAnApplicationsMessage() {
        Fault fault = fault("payment failed: method=visa4111\n\tat visa4111 (expired)", 0);

        assertThat(fault.toStatus().toString()).contains("Ledger.open").doesNotContain("visa4111");
    }

    @Test
    void aLongStackKeepsBothEnds() {
        assertThat(fault("", 1_000).stack())
                .hasSize(25)
                .startsWith("java.util.regex.Pattern$Loop.match(A.java:1)")
                .contains("...")
                .endsWith("com.example.Names.check(A.java:1)", "com.example.Ledger.open(A.java:1)");
    }

    @Test
    void theFramesOfAHostProcessReplaceThoseOfTheNode() {
        Fault remote = fault(
                "boom\n\tat app//com.example.Book.execute(Book.java:3)\n\tat io.dsfm.ratis.application.host.Host.run(Host.java:1)",
                0);

        assertThat(remote.method()).isEqualTo("Book.execute");
        assertThat(remote.stack()).containsExactly("com.example.Book.execute(Book.java:3)");
    }
}
