package io.dsfm.ratis.application.host;

import io.dsfm.ratis.application.version.Verdicts;
import io.dsfm.statemachine.VersionDifference.Intent;
import java.io.IOError;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Sends the verdicts of a {@link JointHostMain} to the node, where {@link #deliver} decodes them. Each is in shared memory
 * before the next call begins, so a crash loses none.
 *
 * <p>Threading: the link's thread.
 *
 * <p>Failure: {@link IOError} if the link fails, so that nothing takes that for a fault of a state machine.
 */
final class VerdictPublisher implements Verdicts {

    /** The first byte of a {@link MessageType#VERDICT}. Both sides are the same build, so the ordinal serves as the code. */
    private enum Kind {
        START,
        SKIPPED,
        INPUT,
        TIMER,
        SAME,
        DIFFERENCE,
        FALLBACK,
        THROWN,
        RESTORING,
        RESTORED,
        STALLED
    }

    private static final Kind[] KINDS = Kind.values();
    private static final Intent[] INTENTS = Intent.values();

    private final Link link;
    private final Message message = new Message();

    VerdictPublisher(Link link) {
        this.link = link;
    }

    @Override
    public void onStart(long sequence, long comparedThrough) {
        send(begin(Kind.START).putLong(sequence).putLong(comparedThrough));
    }

    @Override
    public void onSkipped(long sequence) {
        send(begin(Kind.SKIPPED).putLong(sequence));
    }

    @Override
    public void onCall(Call call) {
        ByteBuffer input = call.input();
        begin(input == null ? Kind.TIMER : Kind.INPUT)
                .putLong(call.index())
                .putLong(call.sequence())
                .putLong(call.timestampNanos())
                .putLong(call.clientId())
                .putPrefixedText(call.caller())
                .putLong(call.number());
        if (input != null) {
            int start = message.putInt(input.remaining()).extend(input.remaining());
            input.get(input.position(), message.array(), start, input.remaining());
        }
        send(message.putPrefixed(call.output()).putPrefixed(call.sentCalls()));
    }

    @Override
    public void onSame() {
        send(begin(Kind.SAME));
    }

    @Override
    @SuppressWarnings("EnumOrdinal") // never stored
    public void onDifference(byte[] output, byte[] sentCalls, Intent intent, String failure) {
        send(begin(Kind.DIFFERENCE)
                .putPrefixed(output)
                .putPrefixed(sentCalls)
                .putByte(intent.ordinal())
                .putText(failure));
    }

    @Override
    public void onFallback(Throwable cause) {
        send(begin(Kind.FALLBACK).putText(Host.stackTrace(cause).strip()));
    }

    @Override
    public void onThrown(Throwable thrown) {
        thrown.printStackTrace(System.err); // inherited from the node, so this appears in the node's log
        send(begin(Kind.THROWN).putText(Host.shortened(thrown.toString())));
    }

    @Override
    public void onRestoring() {
        send(begin(Kind.RESTORING));
    }

    @Override
    public void onRestored() {
        send(begin(Kind.RESTORED));
    }

    @Override
    public void onStalled(String why) {
        send(begin(Kind.STALLED).putText(why));
    }

    @SuppressWarnings("EnumOrdinal") // never stored
    private Message begin(Kind kind) {
        return message.begin(MessageType.VERDICT).putByte(kind.ordinal());
    }

    private void send(Message complete) {
        try {
            link.send(complete);
        } catch (IOException e) {
            throw new IOError(e);
        }
    }

    /**
     * Passes a received verdict on.
     *
     * @throws IOException if the later version cannot take the state, which may be because it shares the process
     */
    static void deliver(Message message, Verdicts verdicts) throws IOException {
        ByteBuffer body = message.body();
        Kind kind = KINDS[body.get()];
        switch (kind) {
            case START -> verdicts.onStart(body.getLong(), body.getLong());
            case SKIPPED -> verdicts.onSkipped(body.getLong());
            case INPUT, TIMER ->
                verdicts.onCall(new Call(
                        body.getLong(),
                        body.getLong(),
                        body.getLong(),
                        body.getLong(),
                        message.readPrefixedText(),
                        body.getLong(),
                        kind == Kind.TIMER ? null : ByteBuffer.wrap(message.readPrefixed()),
                        message.readPrefixed(),
                        message.readPrefixed()));
            case SAME -> verdicts.onSame();
            case DIFFERENCE ->
                verdicts.onDifference(
                        message.readPrefixed(), message.readPrefixed(), INTENTS[body.get()], message.readText());
            case FALLBACK -> verdicts.onFallback(new RemoteFailureException(message.readText()));
            case THROWN -> verdicts.onThrown(new RemoteFailureException(message.readText()));
            case RESTORING -> verdicts.onRestoring();
            case RESTORED -> verdicts.onRestored();
            case STALLED -> throw new IOException(message.readText());
        }
    }
}
