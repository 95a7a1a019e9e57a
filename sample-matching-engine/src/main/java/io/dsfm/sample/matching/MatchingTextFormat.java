package io.dsfm.sample.matching;

import io.dsfm.sample.matching.domain.CommandDecoder;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.EventType;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.sample.matching.domain.RejectCode;
import io.dsfm.sample.matching.orderentry.EntryInput;
import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The text form of commands, queries and results. See {@link #syntax} for the grammar. */
public class MatchingTextFormat implements TextFormat {

    /** A later version extends this format. Others use {@link MatchingApplication#TEXT_FORMAT}. */
    protected MatchingTextFormat() {}

    @Override
    public byte[] parseInput(String text) {
        EntryInput bar = OrderEntryText.parse(text);
        return bar != null ? bar.encode() : CommandParser.parse(text).encode();
    }

    @Override
    public byte[] parseQuery(String text) {
        return QueryParser.parse(text).encode();
    }

    @Override
    public String formatInput(ByteBuffer input) {
        if (EntryInput.isOrderEntry(input)) {
            return orHexadecimal(() -> OrderEntryText.input(input), input);
        }
        CommandDecoder decoder = new CommandDecoder();
        RejectCode code = decoder.decode(input, MatchingApplication.SPECIFICATION_VERSION);
        return code == RejectCode.NONE
                ? ResultText.command(decoder.toCommand())
                : "garbled " + code + " " + hexadecimal(input);
    }

    @Override
    public String formatQuery(ByteBuffer bytes) {
        if (EntryInput.isOrderEntry(bytes)) {
            return "gateway " + hexadecimal(bytes);
        }
        Query query = Query.decode(bytes, MatchingApplication.SPECIFICATION_VERSION);
        return query instanceof Query.Garbled garbled
                ? "garbled " + garbled.code() + " " + hexadecimal(bytes)
                : QueryParser.format(query);
    }

    @Override
    public String formatReply(ByteBuffer reply) {
        return orHexadecimal(
                () -> EntryInput.isOrderEntry(reply) ? OrderEntryText.reply(reply) : ResultText.reply(reply), reply);
    }

    @Override
    public String formatEvent(int type, ByteBuffer event) {
        return orHexadecimal(() -> ResultText.event(type, event), event);
    }

    @Override
    public Map<String, Object> eventFields(int type, ByteBuffer event) {
        try {
            return EventFields.of((Record) Event.decode(type, event));
        } catch (IllegalArgumentException e) {
            return Map.of(); // formatEvent reports the event as unreadable
        }
    }

    @Override
    public String formatEventType(int type) {
        EventType known = EventType.ofCode(type);
        return known == null ? TextFormat.super.formatEventType(type) : ResultText.name(known);
    }

    @Override
    public int parseEventType(String text) {
        if (text.matches("[0-9]+")) {
            return TextFormat.super.parseEventType(text);
        }
        String name = text.equals("trade") ? "filled" : text.equals("quote") ? "top-of-book" : text;
        List<String> names = new ArrayList<>();
        for (EventType type : EventType.values()) {
            if (ResultText.name(type).equals(name)) {
                return type.code();
            }
            names.add(ResultText.name(type));
        }
        throw new IllegalArgumentException("unknown event type: text='" + text + "', accepted: trade, quote, "
                + String.join(", ", names) + ", or a number");
    }

    @Override
    public String formatAnswer(ByteBuffer answer) {
        if (EntryInput.isOrderEntry(answer)) {
            return "gateway " + hexadecimal(answer);
        }
        return orHexadecimal(() -> ResultText.answer(answer), answer);
    }

    @Override
    public String syntax() {
        return CommandParser.SYNTAX + "\n" + OrderEntryText.SYNTAX + "\n" + QueryParser.SYNTAX;
    }

    private static String orHexadecimal(Supplier<String> text, ByteBuffer bytes) {
        try {
            return text.get();
        } catch (IllegalArgumentException e) {
            return "unreadable " + hexadecimal(bytes) + ": " + e.getMessage();
        }
    }

    private static String hexadecimal(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.duplicate().get(copy);
        return HexFormat.of().formatHex(copy);
    }
}
