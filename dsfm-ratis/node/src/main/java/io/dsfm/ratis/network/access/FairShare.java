package io.dsfm.ratis.network.access;

import io.dsfm.ratis.config.Tokens;
import io.dsfm.ratis.tls.Caller;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Shares a node's subscriptions among their owners. One owner may use all the room. Once there is none, a newcomer
 * displaces a subscription of the owner that has the most, until their shares are equal.
 *
 * <p>Anonymous clients cannot be told apart. They count as one owner with an empty name, which is never displaced.
 *
 * <p>Threading: stateless.
 */
public final class FairShare {

    /** What a displaced subscriber is told. */
    public static final String DISPLACED =
            "too many subscriptions on this node, and this caller has the most: one has to make room for another caller";

    private FairShare() {}

    /**
     * Returns whose share a subscription counts against.
     *
     * @param recipient the name of the subscription's recipient, or empty. A node subscribes for the callers of its API port
     */
    public static String ownerOf(Caller subscriber, String recipient) {
        boolean isNode =
                subscriber.keyOwner().isEmpty() && !subscriber.identity().isEmpty();
        // Without TLS, a node is anonymous, and its callers have tokens.
        boolean isForToken = subscriber.keyOwner().isEmpty() && recipient.startsWith(Tokens.PREFIX);
        if (isNode && recipient.isEmpty()) {
            return subscriber.identity(); // the followers on its API port must not count as anonymous
        }
        return isNode || isForToken ? recipient : subscriber.keyOwner();
    }

    /** Returns the subscription that has to make room for one of this owner, or null if the owner has its share. */
    public static <T> @Nullable T displacedBy(String owner, Collection<T> open, Function<T, String> ownerOf) {
        Map<String, Integer> counts = new HashMap<>();
        T displaced = null;
        int most = 0;
        for (T each : open) {
            String name = ownerOf.apply(each);
            int count = counts.merge(name, 1, Integer::sum);
            if (!name.isEmpty() && count > most) {
                most = count;
                displaced = each;
            }
        }
        // With a difference of one, two owners would displace each other forever.
        return most > counts.getOrDefault(owner, 0) + 1 ? displaced : null;
    }
}
