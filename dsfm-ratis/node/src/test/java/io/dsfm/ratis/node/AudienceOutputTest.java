package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.application.version.OutputParts;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.machine.CopiedContext;
import io.dsfm.ratis.core.base.replica.Output;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Recipient;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** How outputs and snapshots store audiences. */
final class AudienceOutputTest {

    private static final byte[] PAYLOAD = {9};

    /** Returns the output of an input from client 7. */
    private static byte[] output(String caller, Consumer<Outputs> events) {
        Output output = new Output(100, Output.Timers.IGNORED);
        output.begin(new CopiedContext(1, 1, 0, 7, caller, false, 1));
        output.reply(new byte[0]);
        events.accept(output);
        return output.end();
    }

    private static byte[] outputFor(String caller, Audience audience) {
        return output(caller, outputs -> outputs.event(audience, 5, PAYLOAD));
    }

    private static boolean senderSees(String caller, Recipient recipient) {
        byte[] output = outputFor(caller, Audience.of(recipient));
        assertThat(output(
                        caller,
                        outputs -> outputs.eventFor(recipient.caller(), recipient.clientId(), 5, PAYLOAD, 0, 1)))
                .isEqualTo(output);
        return !OutputParts.readForSender(output).events().isEmpty();
    }

    private static void assertEvent(byte[] output, String hex) {
        assertThat(HexFormat.of().formatHex(output, 8, output.length - 4)).isEqualTo(hex.replace(" ", ""));
    }

    @Test
    void theEncodingIsStable() {
        assertEvent(output("", outputs -> outputs.event(5, PAYLOAD)), "00000005 00000001 09");
        assertEvent(outputFor("", Audience.EVERYBODY), "40000005 00000001 09");
        assertEvent(outputFor("", Audience.FOLLOWERS), "30000005 00000005 00000000 09");
        assertEvent(
                outputFor("", Audience.of(Recipient.named("a"), new Recipient("", 7), new Recipient("a", 8))),
                "20000005 00000017 00000012 00000000 0000000000000007 00000001 0061 09");
    }

    @Test
    void aClientIdIdentifiesOnlyAnAnonymousSender() {
        assertThat(senderSees("", new Recipient("", 7))).isTrue();
        assertThat(senderSees("ann", new Recipient("ann", 8))).isTrue();
        assertThat(senderSees("", new Recipient("", 8))).isFalse();
        assertThat(senderSees("", new Recipient("ann", 7))).isFalse();
        assertThat(senderSees("", Recipient.named(""))).isFalse();
        assertThat(senderSees("eve", new Recipient("ann", 7))).isFalse();
        assertThat(senderSees("eve", new Recipient("", 7))).isFalse();
    }

    @Test
    void recipientsCountTowardsTheLimit() {
        assertThatThrownBy(() -> outputFor("", Audience.named("a".repeat(50))))
                .hasMessageContaining("limits.output-bytes");
    }

    @Test
    void snapshotsHaveANewFormatOnlyAfterAnEventWithAnAudience() throws IOException {
        Replica replica = new Replica(LedgerMachine.provider("undoing").create(), 1 << 10);
        byte[] tell = LedgerMachine.input("tell bob");
        Input submit = new Input.Submit(1, 1, 1, 0, false, 0, tell.length, ReleaseLevel.LOCAL, Owner.NONE, null, "");
        replica.mark();
        replica.execute(InputBatch.of(1, 1, 0, List.of(new Input.OpenSession(1, 1), submit), tell), outcome -> {});
        byte[] snapshot = snapshot(replica);
        assertThat(snapshot).startsWith(0, 0, 0, 102);

        replica.revertTo(0);
        assertThat(snapshot(replica)).startsWith(0, 0, 0, 1);

        replica.restoreSnapshot(new ByteArrayInputStream(snapshot));
        assertThat(replica.hasEmittedAudiences()).isTrue();
    }

    private static byte[] snapshot(Replica replica) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        replica.writeSnapshot(out);
        return out.toByteArray();
    }
}
