package io.dsfm.ratis.peer;

import java.io.IOException;
import java.util.concurrent.CompletionException;

/** A request to another node failed. Unless the message says otherwise, the request may or may not have arrived. */
public final class PeerException extends IOException {

    private static final long serialVersionUID = 1;

    private enum Kind {
        OTHER,
        LINK_LOST,
        WITHOUT_LINK,
        UNSUPPORTED
    }

    private final Kind kind;

    /** Creates a failure that was not caused by the link. */
    public PeerException(String message) {
        this(message, Kind.OTHER);
    }

    private PeerException(String message, Kind kind) {
        super(message);
        this.kind = kind;
    }

    public static PeerException linkLost(String message) {
        return new PeerException(message, Kind.LINK_LOST);
    }

    /** There was no link, so nothing was sent. */
    public static PeerException withoutLink(String message) {
        return new PeerException(message, Kind.WITHOUT_LINK);
    }

    /** The other node does not know the request, and has done nothing. */
    public static PeerException unsupported(String message) {
        return new PeerException(message, Kind.UNSUPPORTED);
    }

    /** Whether a request failed because the other node does not know it. */
    public static boolean isUnsupported(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof PeerException peer && peer.kind == Kind.UNSUPPORTED;
    }

    /** Whether the link was lost while the request was in flight. It may be back already. */
    public boolean isLinkLost() {
        return kind == Kind.LINK_LOST;
    }

    /** Whether the link was missing or lost, which says nothing about the state of the other node. */
    public boolean isLinkFailure() {
        return isLinkLost() || kind == Kind.WITHOUT_LINK;
    }
}
