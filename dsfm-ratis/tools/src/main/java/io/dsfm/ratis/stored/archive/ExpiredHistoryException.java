package io.dsfm.ratis.stored.archive;

import java.io.IOException;

/** An archiver's retention has deleted the part of an archive that was being read. Nothing is damaged. */
public final class ExpiredHistoryException extends IOException {

    private static final long serialVersionUID = 1;

    ExpiredHistoryException(ArchivedSnapshot read, ArchivedSnapshot oldest) {
        super("the archiver's --retain has expired the history from " + read
                + " while it was being read, and the archive now starts at " + oldest
                + "; run the command again, with a later --from or --until if it takes one");
    }
}
