package example.names;

import io.dsfm.service.Service;
import io.dsfm.service.State;

/** Version 2 of {@link Names}, which behaves the same. */
@Service(application = "names", proto = Names.Proto.class, version = 2)
public final class NamesTwo extends Names {
    public NamesTwo(State state) {
        super(state);
    }
}
