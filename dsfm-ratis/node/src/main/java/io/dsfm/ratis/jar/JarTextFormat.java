package io.dsfm.ratis.jar;

import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;
import java.util.Map;

/** Wraps a text format from a jar, so that every call runs with the jar's context class loader. */
record JarTextFormat(TextFormat format, ContextLoader contextLoader) implements TextFormat {

    @Override
    public byte[] parseInput(String text) {
        return contextLoader.call(() -> format.parseInput(text));
    }

    @Override
    public byte[] parseQuery(String text) {
        return contextLoader.call(() -> format.parseQuery(text));
    }

    @Override
    public String formatInput(ByteBuffer input) {
        return contextLoader.call(() -> format.formatInput(input));
    }

    @Override
    public String formatInputType(ByteBuffer input) {
        return contextLoader.call(() -> format.formatInputType(input));
    }

    @Override
    public Map<String, Object> inputFields(ByteBuffer input) {
        return contextLoader.call(() -> format.inputFields(input));
    }

    @Override
    public String formatReply(ByteBuffer reply) {
        return contextLoader.call(() -> format.formatReply(reply));
    }

    @Override
    public String formatReplyType(ByteBuffer reply) {
        return contextLoader.call(() -> format.formatReplyType(reply));
    }

    @Override
    public String formatEvent(int type, ByteBuffer event) {
        return contextLoader.call(() -> format.formatEvent(type, event));
    }

    @Override
    public Map<String, Object> eventFields(int type, ByteBuffer event) {
        return contextLoader.call(() -> format.eventFields(type, event));
    }

    @Override
    public Map<String, Object> replyFields(ByteBuffer reply) {
        return contextLoader.call(() -> format.replyFields(reply));
    }

    @Override
    public Map<String, Object> answerFields(ByteBuffer answer) {
        return contextLoader.call(() -> format.answerFields(answer));
    }

    @Override
    public String formatEventType(int type) {
        return contextLoader.call(() -> format.formatEventType(type));
    }

    @Override
    public int parseEventType(String text) {
        return contextLoader.call(() -> format.parseEventType(text));
    }

    @Override
    public String formatAnswer(ByteBuffer answer) {
        return contextLoader.call(() -> format.formatAnswer(answer));
    }

    @Override
    public String syntax() {
        return contextLoader.call(format::syntax);
    }

    @Override
    public String syntaxOf(String text) {
        return contextLoader.call(() -> format.syntaxOf(text));
    }
}
