package io.dsfm.export.mirror;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.TableView;
import io.dsfm.ratis.proto.TablePage;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The mirror's current view of the group's tables. It holds one at a time, because the leader keeps old rows for each.
 *
 * <p>Threading: one thread.
 */
final class GroupViews {

    private final Supplier<ClientOptions> options;
    private final Selection selection;
    private final MirrorProgress progress;
    private @Nullable GroupClient client;
    private @Nullable View current;
    private boolean isOpen;

    record View(TableView tables, Layout layout) {

        TablePage description() {
            return tables.description();
        }
    }

    /** The group cannot serve a mirror now, but may after an upgrade or a deploy. */
    static final class TooOldException extends RuntimeException {

        private static final long serialVersionUID = 1;

        TooOldException() {
            super("the leader cannot report changed rows; upgrade the nodes, and deploy a jar that is built with the"
                    + " current dsfm-service");
        }
    }

    GroupViews(Supplier<ClientOptions> options, Selection selection, MirrorProgress progress) {
        this.options = options;
        this.selection = selection;
        this.progress = progress;
    }

    /** Closes the current view, and opens a newer one. Throws {@link IllegalArgumentException} as {@link Layout#of}. */
    View next() {
        View previous = current;
        release();
        if (client == null) {
            client = GroupClient.connect(options.get());
        }
        long askedMillis = MirrorProgress.nowMillis();
        TableView tables = TableView.open(client);
        try {
            if (!tables.description().hasStateDigest()) {
                throw new TooOldException();
            }
            current = new View(tables, layout(tables.description(), previous));
        } catch (RuntimeException e) {
            tables.close();
            throw e;
        }
        isOpen = true;
        progress.onHead(tables.sequence(), askedMillis);
        return current;
    }

    private Layout layout(TablePage description, @Nullable View previous) {
        boolean isSame = previous != null
                && previous.description().getSchema().equals(description.getSchema())
                && previous.description().getCatalog().equals(description.getCatalog());
        try {
            return isSame ? previous.layout() : Layout.of(description, selection);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Closes the current view, if it is open. */
    void release() {
        if (current != null && isOpen) {
            isOpen = false;
            current.tables().close();
        }
    }

    /** A client keeps to the first group that served it, so only a new one can follow a restore. A view expires. */
    void disconnect() {
        isOpen = false;
        if (client != null) {
            client.close();
            client = null;
        }
    }
}
