package io.dsfm.service.text;

import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.wire.Canonical;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;

/** Shows messages as JSON. */
public final class JsonText implements TextFormat {

    private final Schema schema;

    /** Creates the format. */
    public JsonText(Schema schema) {
        this.schema = schema;
    }

    @Override
    public byte[] parseInput(String text) {
        String[] parts = text.strip().split("\\s+", 2);
        try {
            var builder = DynamicMessage.newBuilder(schema.method(parts[0]).getInputType());
            JsonFormat.parser().merge(parts.length > 1 ? parts[1] : "{}", builder);
            return new Envelope(parts[0], Canonical.encode(builder.build())).encode();
        } catch (Exception e) {
            throw new IllegalArgumentException(e);
        }
    }

    @Override
    public byte[] parseQuery(String text) {
        return parseInput(text);
    }

    @Override
    public String formatReply(ByteBuffer bytes) {
        try {
            Reply reply = Reply.decode(bytes);
            return reply.code() != null
                    ? "rejected: " + reply.code() + ": " + reply.message()
                    : JsonFormat.printer()
                            .omittingInsignificantWhitespace()
                            .print(DynamicMessage.parseFrom(
                                    schema.method(reply.method()).getOutputType(), reply.response()));
        } catch (Exception e) {
            return HEXADECIMAL.formatReply(bytes);
        }
    }

    @Override
    public String formatAnswer(ByteBuffer bytes) {
        return formatReply(bytes);
    }
}
