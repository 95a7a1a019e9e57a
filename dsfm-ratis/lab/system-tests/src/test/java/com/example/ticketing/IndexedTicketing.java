package com.example.ticketing;

import com.example.ticketing.TicketingProto.Count;
import com.example.ticketing.TicketingProto.CountRequest;
import com.example.ticketing.TicketingProto.Seat;
import io.dsfm.service.Index;
import io.dsfm.service.Keys;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import java.util.stream.StreamSupport;

/** The next version, which adds an index of all seats. */
@Service(application = "ticketing", proto = TicketingProto.class, version = 2)
public final class IndexedTicketing extends Ticketing {

    private final Index<String, Long, Seat> bySection;

    public IndexedTicketing(State state) {
        super(state);
        bySection = seats.index("by-section", Keys.STRING, Seat::getSection);
    }

    @Override
    public Count countSeats(CountRequest request) {
        long count = StreamSupport.stream(bySection.find(request.getSection()).spliterator(), false)
                .count();
        return Count.newBuilder().setSeats(count).build();
    }
}
