package io.dsfm.ratis.peer;

import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What a node declares about itself in the handshake, if the network has one. Nodes with conflicting declarations must
 * not communicate.
 *
 * @param application the application's name
 * @param specificationVersion the application's version, or {@link #ANY_VERSION}; called by any thread
 * @param identity the group id of the node's data, or {@link #NONE} if the node has no data or the id is unknown;
 *     called by any thread
 * @param claims settles which of two groups of one name is established
 * @param requirement the feature level that the node's data needs of its peers; called by any thread, for each message
 *     of an older peer, and must take no lock
 */
public record Introduction(
        String application,
        IntSupplier specificationVersion,
        LongSupplier identity,
        Claim.Exchange claims,
        Supplier<FeatureRequirement> requirement) {

    /** No group id. */
    public static final long NONE = 0;
    /** Matches whichever version the group runs. */
    public static final int ANY_VERSION = 0;
    /** Declares nothing. */
    public static final Introduction UNKNOWN = new Introduction("", () -> ANY_VERSION, () -> NONE);

    /** Creates the introduction of a node that ignores other groups, and accepts every feature level. */
    public Introduction(String application, IntSupplier specificationVersion, LongSupplier identity) {
        this(application, specificationVersion, identity, Claim.Exchange.NONE, () -> FeatureRequirement.NONE);
    }
}
