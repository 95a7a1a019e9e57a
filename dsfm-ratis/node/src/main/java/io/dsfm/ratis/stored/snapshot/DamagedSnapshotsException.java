package io.dsfm.ratis.stored.snapshot;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The log continues from no intact snapshot, so only another copy can give the node its state. */
public final class DamagedSnapshotsException extends IOException {

    private static final long serialVersionUID = 1;

    DamagedSnapshotsException(List<Path> damaged, boolean isOlderIntact) {
        super((isOlderIntact
                        ? "the newest snapshot is damaged, and the log after the previous one was purged"
                        : "every snapshot is damaged, and the log before them was purged")
                + ": files=" + damaged);
    }
}
