package example.names;

import io.dsfm.service.Service;
import io.dsfm.service.State;

/** Version 3 of {@link Names}, which behaves the same. */
@Service(application = "names", proto = Names.Proto.class, version = 3)
public final class NamesThree extends Names {
    public NamesThree(State state) {
        super(state);
    }
}
