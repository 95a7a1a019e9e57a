package io.dsfm.ratis.stored.directory;

import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/**
 * Records that a group with client certificates has come directly from version 1.1 or earlier, where its clients were anonymous.
 * Only the first start can tell that from a data directory, and an empty node learns it when it joins. It matters until the log
 * has a {@link io.dsfm.ratis.core.base.log.CallerMark}. Other groups need no file.
 *
 * <p>Threading: any thread.
 */
public final class InheritedCallers {

    static final String FILE = SmallFile.INHERITED_CALLERS.fileName();

    private static final String ANONYMOUS = "anonymous\n";
    private static final String NAMED = "named\n";

    private final Path directory;
    private final boolean seesCertificates;
    private volatile boolean areAnonymous;

    private InheritedCallers(Path directory, boolean seesCertificates) {
        this.directory = directory;
        this.seesCertificates = seesCertificates;
    }

    /**
     * Reads or creates the record. Call it before the start changes the directory.
     *
     * @param hasRunSince whether version 1.2 or a later one has run in the directory
     */
    public static InheritedCallers open(Path directory, boolean seesCertificates, boolean hasRunSince)
            throws IOException {
        InheritedCallers callers = new InheritedCallers(directory, seesCertificates);
        callers.areAnonymous =
                SmallFile.INHERITED_CALLERS.readUnlessDamaged(directory).equals(ANONYMOUS);
        if (!SmallFile.INHERITED_CALLERS.exists(directory) && !hasRunSince && hasData(directory)) {
            callers.store();
        }
        return callers;
    }

    private static boolean hasData(Path directory) {
        try {
            return JoinStateFile.find(directory)
                    .filter(state -> state.status() != JoinStatus.NEW)
                    .isPresent();
        } catch (IOException | IllegalArgumentException e) {
            return false; // the node rejoins like an empty one
        }
    }

    /** Keeps a restored directory from counting as that of an earlier version, because the backup's inputs had callers. */
    public static void onRestoredWithCallers(Path directory) throws IOException {
        SmallFile.INHERITED_CALLERS.write(directory, NAMED);
    }

    public boolean areAnonymous() {
        return areAnonymous;
    }

    /** The group that this node is joining has anonymous clients. */
    public void onAnonymousGroup() {
        try {
            store();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + directory.resolve(FILE) + ": " + e, e);
        }
    }

    private synchronized void store() throws IOException {
        if (seesCertificates && !areAnonymous) {
            SmallFile.INHERITED_CALLERS.write(directory, ANONYMOUS);
            areAnonymous = true;
        }
    }
}
