package io.dsfm.ratis.faults;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@link Enumeration} of a call between two groups. It is in this module, which has both the node and the service library. */
@Tag("slow")
final class CallEnumerationTest {

    /** In each, a call has an effect that its courier does not learn of. */
    private static final List<String> ALWAYS = List.of(
            "call/3/committed/idle/call-receipt/b-leader/a-leader/1/kill-receiver",
            "call/3/covered/busy/call-entry/b-leader/b-follower/1/kill-sender-unflushed");

    @Test
    void eachCallIsExecutedOnceInOrderAndAnsweredOnceWhereverItsDeliveryIsInterrupted(@TempDir Path directory) {
        try (Enumeration enumeration = new Enumeration(directory, CallTrial::run)) {
            enumeration.run(List.of(Protocol.CALL), Case.withoutFault(Protocol.CALL, 1), run -> true, ALWAYS);
        }
    }
}
