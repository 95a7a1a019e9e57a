package io.dsfm.check.judge;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.history.History;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/** Chooses the log to replay. */
public final class Logs {

    /** Opens the same history as often as needed, also in a {@link ChildReplay}. */
    @FunctionalInterface
    public interface Log extends Serializable {
        History open() throws IOException, ConfigException, DamagedDataException;
    }

    /** Most nodes' logs cannot be read, so none is known to have every committed entry. */
    public static final class DamagedException extends Exception {

        private static final long serialVersionUID = 1;

        private final transient List<String> reasons;

        DamagedException(List<String> reasons) {
            super(String.join("; ", reasons));
            this.reasons = reasons;
        }

        List<String> reasons() {
            return reasons;
        }
    }

    private record End(long term, long index) {}

    private Logs() {}

    /**
     * Returns the log that ends latest, by term and then by index. Raft guarantees that it has every committed entry. Any
     * further entry holds calls whose outcome their clients never learned, which may or may not have been executed.
     *
     * @param directories the data of stopped nodes
     */
    public static Log newest(List<Path> directories) throws DamagedException {
        TreeMap<End, Log> byEnd =
                new TreeMap<>(Comparator.comparingLong(End::term).thenComparingLong(End::index));
        List<String> unreadable = new ArrayList<>();
        for (Path directory : directories) {
            String path = directory.toString();
            Log log = () -> History.open(path, null, RestorePoint.END);
            try {
                byEnd.put(end(log), log);
            } catch (IOException | ConfigException | DamagedDataException e) {
                // The rest of the message is advice for the operator of a real group.
                unreadable.add(String.valueOf(e.getMessage()).split("; ", 2)[0]);
            }
        }
        if (unreadable.size() > directories.size() / 2) {
            throw new DamagedException(unreadable);
        }
        return byEnd.lastEntry().getValue();
    }

    private static End end(Log log) throws IOException, ConfigException, DamagedDataException {
        End[] last = {new End(0, 0)};
        try (History history = log.open()) {
            history.readEntries(entry -> {
                last[0] = new End(entry.term(), entry.index());
                return true;
            });
        }
        return last[0];
    }
}
