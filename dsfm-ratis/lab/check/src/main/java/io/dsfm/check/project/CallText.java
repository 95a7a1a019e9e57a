package io.dsfm.check.project;

import io.dsfm.check.observed.Call;
import io.dsfm.ratis.application.version.OutputText;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference.Given;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/** Shows an application's calls and replies as single lines of text. */
public final class CallText {

    private static final String QUERY = "query";

    private final TextFormat format;
    private final boolean isService;

    public CallText(Application application) {
        format = OutputText.format(application.current().first());
        isService = application.isService();
    }

    /** Returns the name of the call's method. The queries of a low-level state machine have no names of their own. */
    public String method(byte[] call, boolean isQuery) {
        return isQuery && !isService ? QUERY : OutputText.inputType(ByteBuffer.wrap(call), format);
    }

    public String call(byte[] call, boolean isQuery) {
        if (!isQuery || isService) {
            return OutputText.input(ByteBuffer.wrap(call), format);
        }
        return OutputText.line(() -> QUERY + " " + query(call));
    }

    /** A format may not implement formatQuery. Printable bytes then read better than its hexadecimal. */
    private String query(byte[] query) {
        String formatted = format.formatQuery(ByteBuffer.wrap(query).asReadOnlyBuffer());
        String raw = new String(query, StandardCharsets.ISO_8859_1);
        return formatted.equals(HexFormat.of().formatHex(query)) && raw.matches("\\p{Print}*") ? raw : formatted;
    }

    /** Returns the reply, the events and the timer changes. */
    public String output(Given output) {
        return OutputText.output(output, format);
    }

    public String reply(byte[] reply) {
        return output(new Given(reply, List.of(), List.of()));
    }

    public String answer(byte[] answer) {
        return OutputText.line(() -> format.formatAnswer(ByteBuffer.wrap(answer).asReadOnlyBuffer()));
    }

    /** Returns how a call ended for its client. */
    public String ending(Call call) {
        if (call.ending() instanceof Call.Acknowledged result) {
            return output(new Given(result.reply(), result.events(), List.of()));
        } else if (call.ending() instanceof Call.Answered answered) {
            return answer(answered.answer());
        } else if (call.ending() instanceof Call.Refused refused) {
            return OutputText.line(() -> "refused: " + refused.reason());
        }
        return OutputText.line(() -> "no reply: " + ((Call.Unknown) call.ending()).reason());
    }
}
