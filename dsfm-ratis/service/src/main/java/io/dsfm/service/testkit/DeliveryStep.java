package io.dsfm.service.testkit;

import io.dsfm.service.Code;
import io.dsfm.service.wire.CallMessages.EncodedOutcome;
import io.dsfm.service.wire.CallMessages.Receipt;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An input of the {@link ServiceTestKit} that moves one of the machine's pending calls, if there is any. It looks the call up
 * when it is executed. The protocol's own inputs name their call, and would name another one once a counterexample is shrunk
 * or a timer fires late.
 */
enum DeliveryStep {
    /** Executes the next call of the group to itself. */
    CALL("$DeliverCall"),
    /** Rejects that call, as a permission may. */
    DENIAL("$DenyCall"),
    /** Handles the reply to the oldest call of the group to itself, if that has been executed. */
    REPLY("$DeliverReply"),
    /** Handles an empty response from another group. */
    PEER_RESPONSE("$DeliverPeerResponse"),
    /** Handles a rejection from another group. */
    PEER_REJECTION("$DeliverPeerRejection");

    private static final List<DeliveryStep> ALL = List.of(values());
    private static final byte[] EMPTY = {};

    private final String inputName;

    DeliveryStep(String inputName) {
        this.inputName = inputName;
    }

    /** Returns null for any other input. */
    static @Nullable DeliveryStep of(ByteBuffer input) {
        return ALL.stream()
                .filter(step -> input.equals(ByteBuffer.wrap(step.encode())))
                .findFirst()
                .orElse(null);
    }

    byte[] encode() {
        return new Envelope(inputName, EMPTY).encode();
    }

    /** Executes the protocol's inputs as one. At most one of them runs a handler, and the last one's reply counts. */
    void execute(StateMachine machine, String group, InputContext context, Outputs outputs) {
        Combined combined = new Combined(outputs, Reply.ok(inputName, EMPTY).encode());
        CallPort port = new CallPort(
                group,
                bytes -> combined.execute(machine, context, bytes),
                bytes -> Reply.decode(ByteBuffer.wrap(machine.query(ByteBuffer.wrap(bytes)))));
        try {
            move(port);
        } catch (AssertionError unresolved) {
            if (!combined.hasFailed) {
                outputs.markFailed(unresolved);
            }
        }
        if (!combined.isAborted) {
            outputs.reply(combined.reply);
        }
    }

    private void move(CallPort port) {
        List<String> peers = port.peers();
        boolean hasOwnCalls = peers.contains(port.name);
        String other = peers.stream()
                .filter(peer -> !peer.equals(port.name))
                .findFirst()
                .orElse(null);
        var unused = switch (this) {
            case CALL -> hasOwnCalls && port.tryCall(port, "");
            case DENIAL -> hasOwnCalls && port.tryCall(port, "denied by the test kit");
            case REPLY -> hasOwnCalls && port.tryReply(port);
            case PEER_RESPONSE -> other != null && port.tryReply(other, EncodedOutcome.ok(EMPTY));
            case PEER_REJECTION ->
                other != null
                        && port.tryReply(other, EncodedOutcome.rejected(Code.INTERNAL, "rejected by the test kit"));
        };
    }

    /** Passes on the outputs of several inputs, except their replies. */
    private static final class Combined implements Outputs {
        private final Outputs outputs;
        private byte[] reply;
        private boolean hasFailed;
        private boolean isAborted;

        Combined(Outputs outputs, byte[] reply) {
            this.outputs = outputs;
            this.reply = reply;
        }

        Reply execute(StateMachine machine, InputContext context, byte[] input) {
            machine.execute(context, ByteBuffer.wrap(input), this);
            return isAborted
                    ? Reply.ok("aborted", new Receipt(Receipt.Kind.RETRY, 0, 0, "").encode())
                    : Reply.decode(ByteBuffer.wrap(reply));
        }

        @Override
        public void reply(byte[] bytes, int offset, int length) {
            reply = Arrays.copyOfRange(bytes, offset, offset + length);
        }

        @Override
        public void event(int type, byte[] bytes, int offset, int length) {
            outputs.event(type, bytes, offset, length);
        }

        @Override
        public void event(Audience audience, int type, byte[] bytes, int offset, int length) {
            outputs.event(audience, type, bytes, offset, length);
        }

        @Override
        public void scheduleTimer(long timerId, long deadlineNanos) {
            outputs.scheduleTimer(timerId, deadlineNanos);
        }

        @Override
        public void cancelTimer(long timerId) {
            outputs.cancelTimer(timerId);
        }

        @Override
        public int remainingBytes() {
            return outputs.remainingBytes();
        }

        @Override
        public void describeSentCalls(byte[] description) {
            outputs.describeSentCalls(description);
        }

        @Override
        public void markFailed(Throwable cause) {
            hasFailed = true;
            outputs.markFailed(cause);
        }

        @Override
        public void markAborted(Throwable cause) {
            isAborted = true;
            outputs.markAborted(cause);
        }
    }
}
