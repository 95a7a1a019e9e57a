package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;

import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.OnReply;
import io.dsfm.service.Outcome;
import io.dsfm.service.Rejection;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.service.runtime.probe.Note;
import io.dsfm.service.runtime.probe.ProbeProto;
import java.util.stream.Collectors;

/**
 * A service that pays other groups, and books each step as "KIND PEER ID". A payment's id is also its amount. {@code Run} takes
 * "pay PEER ID" or "credit PEER ID", and {@code Read} lists the bookings.
 */
@Service(application = "purse", proto = ProbeProto.class, name = "Probe")
final class Purse {

    private final Table<Long, Note> bookings;

    Purse(State state) {
        bookings = state.table("bookings", Keys.LONG, Note.getDefaultInstance());
    }

    public Note run(Note request, Context context) {
        String[] words = request.getText().split(" ", -1);
        long id = Long.parseLong(words[2]);
        if (words[0].equals("pay")) {
            book("paid", words[1], id);
            context.send(words[1], "Run", note("credit " + words[1] + " " + id));
        } else {
            book("credited", peerOf(context), id);
            if (id % 5 == 0) {
                throw new Rejection(Code.NOT_FOUND, "no such account");
            }
        }
        return note(words[2]);
    }

    @OnReply(value = "Run", group = OnReply.ANY_GROUP)
    public void onCredit(Note request, Outcome<Note> outcome, Context context) {
        String id = outcome.isOk()
                ? outcome.response().getText()
                : request.getText().split(" ", -1)[2];
        book(outcome.isOk() ? "confirmed" : "refunded", peerOf(context), Long.parseLong(id));
    }

    public Note read(Note request) {
        return note(bookings.scan().stream().map(row -> row.value().getText()).collect(Collectors.joining("\n")));
    }

    private void book(String kind, String peer, long id) {
        bookings.put(bookings.size(), note(kind + " " + peer + " " + id));
    }

    private static String peerOf(Context context) {
        return context.caller().substring("dsfm:".length());
    }
}
