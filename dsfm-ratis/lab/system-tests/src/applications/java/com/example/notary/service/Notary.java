package com.example.notary.service;

import com.example.notary.Clerk;
import com.example.notary.service.NotaryProto.Text;
import io.dsfm.service.Keys;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;

/** The notary as a service. */
@Service(application = "notary", proto = NotaryProto.class, version = 1)
public final class Notary {

    static {
        // Loads the libraries now. On a busy machine, that could exceed the time limit of the first call.
        new Clerk().examine("{\"owner\": \"nobody\", \"key\": \"00\"}");
    }

    private final Clerk clerk = new Clerk();
    private final Table<Long, Text> entries;

    public Notary(State state) {
        entries = state.table("entries", Keys.LONG, Text.getDefaultInstance());
    }

    public Text register(Text request) {
        String entry = clerk.examine(request.getValue());
        long number = entries.size() + 1;
        entries.put(number, Text.newBuilder().setValue(entry).build());
        return Text.newBuilder().setValue("Lisbon " + number + ": " + entry).build();
    }
}
