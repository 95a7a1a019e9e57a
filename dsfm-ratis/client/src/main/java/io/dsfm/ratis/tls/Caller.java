package io.dsfm.ratis.tls;

import io.dsfm.ratis.config.Right;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The identity and rights of a connected client.
 *
 * @param name the name in the client's certificate; empty if it has none or no permissions are configured
 * @param rights the client's rights
 * @param description the name, or why the certificate has no usable name, for messages
 * @param keyOwner the name that the client's idempotency keys belong to, even if no permissions are configured. Empty
 *     for a node or a client without a certificate: those share their keys, and may name another owner
 * @param identity the name that state machines see; empty if anonymous
 * @param methods whether a right of the client applies to a method; null if its rights apply to all
 * @param actsFor whether the client may act for the caller with a name
 */
public record Caller(
        String name,
        Set<Right> rights,
        String description,
        String keyOwner,
        String identity,
        @Nullable BiPredicate<Right, String> methods,
        Predicate<String> actsFor) {

    /** The caller on a node without permissions. It has all rights but {@code delegate}, which only a permission grants. */
    public static final Caller ANYBODY = new Caller("", EnumSet.complementOf(EnumSet.of(Right.DELEGATE)), "");

    public Caller {
        rights = Collections.unmodifiableSet(rights.isEmpty() ? EnumSet.noneOf(Right.class) : EnumSet.copyOf(rights));
    }

    /** Creates a caller that acts only for itself. */
    public Caller(
            String name,
            Set<Right> rights,
            String description,
            String keyOwner,
            String identity,
            @Nullable BiPredicate<Right, String> methods) {
        this(name, rights, description, keyOwner, identity, methods, other -> false);
    }

    /** Creates a caller whose idempotency keys belong to its name. */
    public Caller(String name, Set<Right> rights, String description) {
        this(name, rights, description, name, name, null);
    }

    public boolean may(Right right) {
        return rights.contains(right);
    }

    /**
     * Returns the name that the client's ids belong to; empty if it may use any. Without permissions, that is so for a node,
     * because a command may be resumed with another node's certificate.
     */
    public String sessionOwner() {
        return name.isEmpty() && !keyOwner.isEmpty() ? identity : name;
    }

    /**
     * Whether the client may act for a caller, and so receive its events. That needs the right {@code delegate} for the
     * name. A call also needs that caller's own permission.
     */
    public boolean mayActFor(String caller) {
        return may(Right.DELEGATE) && actsFor.test(caller);
    }

    /** Whether the client may subscribe to the events that are for it or for everybody. */
    public boolean mayReceive() {
        return may(Right.FOLLOW) || (!identity.isEmpty() && (may(Right.SUBMIT) || may(Right.QUERY)));
    }
}
