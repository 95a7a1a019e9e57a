package io.dsfm.demo;

import io.dsfm.demo.check.Journal;
import io.dsfm.demo.load.GroupEntry;
import io.dsfm.demo.load.OrderEntry;
import io.dsfm.demo.load.Trader;
import io.dsfm.demo.remote.ClientProcess;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.ClientThreads;
import io.dsfm.ratis.cluster.ClusterException;
import io.dsfm.ratis.config.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The clients of a run, and their journals.
 *
 * <p>Threading: one thread.
 */
final class Clients implements AutoCloseable {

    private final Path directory;
    private final List<Journal> journals = new ArrayList<>();
    private final List<Trader> traders = new ArrayList<>();

    /**
     * The clients share threads: with a thousand clients, waking one thread each would use more CPU than the nodes do.
     */
    private final ClientThreads threads = ClientThreads.of(Runtime.getRuntime().availableProcessors());

    private @Nullable ClientProcess killable;

    /** The journals will be written to {@code directory}. */
    Clients(Path directory) {
        this.directory = directory;
    }

    /**
     * Connects {@code count} clients with consecutive ids, and waits until each has a session.
     *
     * @param isFirstKillable whether the first client runs in a separate process, so that it can be killed
     */
    void connect(
            List<HostPort> addresses, long firstId, int count, int window, Duration deadline, boolean isFirstKillable)
            throws IOException, InterruptedException {
        for (long id = firstId; id < firstId + count; id++) {
            ClientOptions options = new ClientOptions(addresses, "", id, window, deadline);
            Journal journal = new Journal(directory, id);
            journals.add(journal);
            Function<OrderEntry.Receiver, OrderEntry> entry = isFirstKillable && id == firstId
                    ? receiver -> inSeparateProcess(options, receiver)
                    : receiver -> new GroupEntry(options, threads::connect, receiver);
            try {
                traders.add(Trader.connect(journal, entry));
            } catch (ExecutionException | TimeoutException | IllegalStateException e) {
                throw new ClusterException("cannot open a client session: clientId=" + id + ", " + e, e);
            }
        }
    }

    private ClientProcess inSeparateProcess(ClientOptions options, OrderEntry.Receiver receiver) {
        killable = new ClientProcess(options, directory.resolve("client-" + options.clientId() + ".log"), receiver);
        return killable;
    }

    /** The process of the first client, if it runs in a separate one. */
    Optional<ClientProcess> killable() {
        return Optional.ofNullable(killable);
    }

    List<Trader> traders() {
        return List.copyOf(traders);
    }

    List<Journal> journals() {
        return List.copyOf(journals);
    }

    /** Closes the clients, so that no more results are journaled. */
    void disconnect() {
        traders.forEach(Trader::close);
    }

    /** Makes all journals readable. */
    void seal() throws IOException {
        for (Journal journal : journals) {
            journal.seal();
        }
    }

    long submitted() {
        return journals.stream().mapToLong(Journal::submitted).sum();
    }

    long answered() {
        return journals.stream().mapToLong(Journal::answered).sum();
    }

    @Override
    public void close() throws IOException {
        disconnect();
        threads.close();
        for (Journal journal : journals) {
            journal.close();
        }
    }
}
