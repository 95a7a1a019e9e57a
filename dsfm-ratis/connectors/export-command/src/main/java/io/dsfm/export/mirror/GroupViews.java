package io.dsfm.export.mirror;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.TableView;
import io.dsfm.ratis.proto.TablePage;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The mirror's current view of the group's tables. It holds one at a time, because the leader keeps old rows for each.
 *
 * <p>Threading: one thread.
 */
final class GroupViews {

    final Source source;
    final SourceIdentity identity;
    private final Selection selection;
    private final MirrorProgress progress;
    private @Nullable GroupClient client;
    private @Nullable View current;
    private boolean isOpen;

    /** The aliases are those that the selection knew before the layout was computed. */
    record View(TableView tables, Origin origin, String aliases, Layout layout) {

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

    GroupViews(Source source, SourceIdentity identity, Selection selection, MirrorProgress progress) {
        this.source = source;
        this.identity = identity;
        this.selection = selection;
        this.progress = progress;
    }

    /** Closes the current view, and opens a newer one. Throws {@link IllegalArgumentException} as {@link Layout#of}. */
    View next() {
        View previous = current;
        release();
        if (client == null) {
            client = GroupClient.connect(source.options().get());
        }
        long askedMillis = MirrorProgress.nowMillis();
        TableView tables = TableView.open(client);
        try {
            if (!tables.description().hasStateDigest()) {
                throw new TooOldException();
            }
            Origin origin = identity.origin(client, tables.groupId());
            String aliases = selection.aliases();
            current = new View(tables, origin, aliases, layout(tables.description(), aliases, previous));
        } catch (RuntimeException e) {
            tables.close();
            throw e;
        }
        isOpen = true;
        progress.onHead(tables.sequence(), askedMillis);
        return current;
    }

    private Layout layout(TablePage description, String aliases, @Nullable View previous) {
        boolean isSame = previous != null
                && previous.aliases().equals(aliases)
                && previous.description().getSchema().equals(description.getSchema())
                && previous.description().getCatalog().equals(description.getCatalog());
        try {
            return isSame ? previous.layout() : Layout.of(description, selection, source.shard());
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
