package io.dsfm.service.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.proto.Calls;
import io.dsfm.ratis.proto.Calls.Receipt.Kind;
import io.dsfm.service.Code;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** What becomes of a pair when one of its groups is restored. */
final class StoppedPairTest {

    private final TellerGroup a = TellerGroup.founded("a");
    private final TellerGroup b = TellerGroup.founded("b");

    @Test
    void bothSidesStopWhicheverIsRestoredAndWhicheverGreets() throws IOException {
        for (int variation = 0; variation < 8; variation++) {
            TellerGroup sender = TellerGroup.founded("sender");
            TellerGroup receiver = TellerGroup.founded("receiver");
            TellerGroup restored = (variation & 1) == 0 ? sender : receiver;
            TellerGroup survivor = (variation & 1) == 0 ? receiver : sender;
            byte[] beforeThePair = restored.driver.snapshot();
            sender.send(receiver, "one");
            sender.deliver(receiver);

            restored.restore((variation & 2) == 0 ? beforeThePair : restored.driver.snapshot());
            if ((variation & 4) == 0) {
                survivor.greet(restored);
            } else {
                restored.send(survivor, "two");
                restored.greet(survivor);
            }

            assertThat(sender.pair(receiver).getStopped())
                    .as("variation %d", variation)
                    .isNotEmpty();
            assertThat(receiver.pair(sender).getStopped())
                    .as("variation %d", variation)
                    .isNotEmpty();
        }
    }

    @Test
    void nothingPassesUntilBothSidesAreContinuedInEitherOrder() throws IOException {
        a.send(b, "zero");
        a.deliver(b);
        for (boolean isSenderFirst : new boolean[] {true, false}) {
            int executed = b.diary().size();
            b.restore(b.driver.snapshot());
            a.send(b, "next");
            a.deliver(b);

            (isSenderFirst ? a : b).resume(isSenderFirst ? b : a);
            a.deliver(b);
            b.greet(a);
            assertThat(b.diary()).hasSize(executed);
            (isSenderFirst ? b : a).resume(isSenderFirst ? a : b);
            a.deliver(b);

            assertThat(b.diary()).hasSize(executed + 1);
        }
    }

    @Test
    void aRestoredSenderRepeatsNoCallAndItsNewCallsAreNotTakenForLostOnes() throws IOException {
        a.send(b, "forgotten", "kept");
        a.greet(b);
        byte[] backup = a.driver.snapshot();
        a.carry(b, a.calls(b).get(0));
        a.send(b, "lost");
        a.deliver(b);

        for (String text : new String[] {"first try", "second try"}) {
            a.restore(backup);
            a.send(b, text);
            resumeBoth();
            a.deliver(b);
            a.deliver(b);
        }

        assertThat(b.diary())
                .map(line -> line.replace(" from dsfm:a", ""))
                .containsExactly("forgotten", "kept", "lost", "first try", "second try");
        assertThat(a.diary()).containsExactly("kept is done at dsfm:b", "second try is done at dsfm:b");
        assertThat(a.unresolved(b)).singleElement().matches(call -> !call.hasOutcome());
    }

    @Test
    void aForgottenOutcomeMustBeSupplied() throws IOException {
        a.send(b, "one");
        byte[] backup = a.driver.snapshot();
        long stream = a.history();
        a.deliver(b);
        a.greet(b);
        a.restore(backup);
        resumeBoth();
        a.deliver(b);
        Calls.Resolve.Builder resolve =
                Calls.Resolve.newBuilder().setPeer("b").setStream(stream).setNumber(1);

        assertThat(a.driver.submit("$Resolve", resolve.build()).reply().code()).isEqualTo(Code.FAILED_PRECONDITION);
        assertThat(a.diary()).isEmpty();
        a.driver.submit(
                "$Resolve",
                resolve.setOutcome(Calls.Outcome.getDefaultInstance()).build());

        assertThat(a.diary()).containsExactly("one is  at dsfm:b");
    }

    @Test
    void aRestoredReceiverSkipsTheCallsThatTheSenderHasSettled() throws IOException {
        a.send(b, "1", "2", "3", "4", "5", "6");
        a.deliver(b);
        byte[] backup = b.driver.snapshot();
        a.send(b, "lost", "again");
        a.carry(b, a.calls(b).get(0));
        b.receive(a.calls(b).get(0));

        b.restore(backup);
        resumeBoth();
        a.deliver(b);
        a.greet(b);

        assertThat(b.diary()).hasSize(7).endsWith("6 from dsfm:a", "again from dsfm:a");
        assertThat(a.diary()).hasSize(8);
        assertThat(b.pair(a).getReceived(0).getKeptReplies()).isZero();
    }

    @Test
    void inputsFromALostHistoryAreIgnoredAndStopNothing() throws IOException {
        a.send(b, "one");
        Calls.Call call = a.calls(b).get(0);
        byte[] backup = b.driver.snapshot();
        Calls.Receipt lostReceipt = b.receive(call);
        b.send(a, "lost");
        Calls.Call lostCall = b.calls(a).get(0);
        b.restore(backup);
        resumeBoth();

        assertThat(a.passOn(call, lostReceipt).getKind()).isEqualTo(Kind.STOPPED);
        assertThat(a.receive(lostCall).getKind()).isEqualTo(Kind.STOPPED);
        assertThat(b.receive(call).getKind()).isEqualTo(Kind.STOPPED);

        assertThat(a.diary()).isEmpty();
        assertThat(b.diary()).isEmpty();
        assertThat(a.pair(b).getStopped() + b.pair(a).getStopped()).isEmpty();
    }

    @Test
    void aRestoredSenderIgnoresTheRepliesThatItsLostCourierHasFetched() throws IOException {
        a.send(b, "one");
        Calls.Call call = a.calls(b).get(0);
        Calls.Receipt receipt = b.receive(call);
        a.restore(a.driver.snapshot());
        resumeBoth();

        assertThat(a.passOn(call, receipt).getKind()).isEqualTo(Kind.STOPPED);
        assertThat(a.diary()).isEmpty();
    }

    @Test
    void anOutdatedContinueIsRejectedAndARepeatedOneHasNoEffect() throws IOException {
        a.send(b, "one");
        a.deliver(b);
        long lostHistory = b.history();
        b.restore(b.driver.snapshot());

        assertThat(b.resume(a, lostHistory, a.history()).code()).isEqualTo(Code.FAILED_PRECONDITION);
        assertThat(b.resume(a, b.history(), 0).code()).isEqualTo(Code.INVALID_ARGUMENT);
        assertThat(b.resume(b, b.history(), a.history()).code()).isEqualTo(Code.NOT_FOUND);
        resumeBoth();
        long digest = a.driver.digest();
        assertThat(a.resume(b, a.history(), lostHistory).code()).isEqualTo(Code.FAILED_PRECONDITION);
        a.resume(b);

        assertThat(a.driver.digest()).isEqualTo(digest);
    }

    @Test
    void theCallsOfAGroupToItselfContinue() throws IOException {
        a.send(a, "one", "two");
        a.receive(a.calls(a).get(0));

        a.restore(a.driver.snapshot());
        a.deliver(a);

        assertThat(a.diary())
                .containsExactly(
                        "one from dsfm:a", "one is done at dsfm:a", "two from dsfm:a", "two is done at dsfm:a");
    }

    /** Other versions of the library read these rows, and must compute the same digest. */
    @Test
    void theRowsOfCallsKeepTheirFormat() throws IOException {
        a.send(b, "unresolved", "pending");
        Calls.Call call = a.calls(b).get(0);
        a.driver.failInput("$Reply", TellerGroup.reply(call, b.receive(call)));
        b.restore(b.driver.snapshot());
        a.resume(b);

        assertThat(Long.toHexString(a.driver.digest()) + " " + Long.toHexString(b.driver.digest()))
                .isEqualTo("193142729d90c504 d81adb6a4f4abb17");
    }

    private void resumeBoth() {
        a.resume(b);
        b.resume(a);
    }
}
