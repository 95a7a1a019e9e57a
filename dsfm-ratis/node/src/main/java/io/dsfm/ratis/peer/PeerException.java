package io.dsfm.ratis.peer;

import java.io.IOException;

/** A request to another node failed. Unless the message says otherwise, the request may or may not have arrived. */
public final class PeerException extends IOException {

    /** The rejection of a {@code PROGRESS} request that a node does not know. */
    public static final String UNSUPPORTED = "not a request: PROGRESS";

    private static final long serialVersionUID = 1;

    private final boolean isLinkLost;
    private final boolean isWithoutLink;

    /** Creates a failure that was not caused by the link. */
    public PeerException(String message) {
        this(message, false, false);
    }

    private PeerException(String message, boolean isLinkLost, boolean isWithoutLink) {
        super(message);
        this.isLinkLost = isLinkLost;
        this.isWithoutLink = isWithoutLink;
    }

    public static PeerException linkLost(String message) {
        return new PeerException(message, true, false);
    }

    /** There was no link, so nothing was sent. */
    public static PeerException withoutLink(String message) {
        return new PeerException(message, false, true);
    }

    /** Whether a request failed because the other node does not know it. The oldest versions word that differently. */
    public static boolean isUnsupported(Throwable failure) {
        String reason = String.valueOf(failure.getMessage());
        return reason.contains(UNSUPPORTED) || reason.contains("not a question: PROGRESS");
    }

    /** Whether the link was lost while the request was in flight. It may be back already. */
    public boolean isLinkLost() {
        return isLinkLost;
    }

    /** Whether the link was missing or lost, which says nothing about the state of the other node. */
    public boolean isLinkFailure() {
        return isLinkLost || isWithoutLink;
    }
}
