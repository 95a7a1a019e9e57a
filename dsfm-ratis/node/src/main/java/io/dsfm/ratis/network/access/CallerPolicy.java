package io.dsfm.ratis.network.access;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Permission;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.config.Tokens;
import io.dsfm.ratis.tls.Caller;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives authenticated clients their identity and their methods. Also makes and checks vouchers, with which an API port tells
 * the leader whose call it forwards: a node's secret, a space, and the caller.
 *
 * <p>Threading: immutable.
 */
public final class CallerPolicy {

    private static final List<Permission> UNRESTRICTED =
            List.of(new Permission("*", Set.of(Right.SUBMIT, Right.QUERY)));

    private final List<Permission> ofCertificates;
    private final List<Permission> ofTokens;
    private final Set<String> reserved;
    private final boolean isOn;
    private final String secret;
    private final Predicate<String> isSecret;

    /** Creates the policy of a node with this secret; {@code isSecret} recognizes those of all nodes. */
    public CallerPolicy(NodeConfig config, String secret, Predicate<String> isSecret) {
        Tokens tokens = config.network().tokens();
        ofCertificates = config.tls() == null ? List.of() : config.tls().permissions();
        ofTokens = tokens == null ? List.of() : tokens.permissions();
        reserved = Stream.concat(ofCertificates.stream(), ofTokens.stream())
                .flatMap(permission -> permission.methods().stream())
                .collect(Collectors.toUnmodifiableSet());
        isOn = config.network().callers() || tokens != null || !reserved.isEmpty();
        this.secret = secret;
        this.isSecret = isSecret;
    }

    public boolean isOn() {
        return isOn;
    }

    /** Returns the methods that any permission names. */
    public Set<String> reserved() {
        return reserved;
    }

    /** Completes the caller that a connection's certificate, or the lack of one, stands for. */
    public Caller ofConnection(Caller client) {
        String name = isOn ? client.identity() : "";
        if (name.startsWith(Tokens.PREFIX)) {
            return new Caller("", Set.of(), "a certificate cannot have the name of a token: name=" + name);
        }
        boolean isNode = client.keyOwner().isEmpty() && !name.isEmpty();
        List<Permission> permissions = ofCertificates.isEmpty() ? UNRESTRICTED : ofCertificates;
        BiPredicate<Right, String> methods = isNode ? null : methods(name, permissions);
        return new Caller(client.name(), client.rights(), client.description(), client.keyOwner(), name, methods);
    }

    public Caller ofToken(String subject) {
        String name = Tokens.PREFIX + subject;
        List<Permission> permissions = ofTokens.isEmpty() && ofCertificates.isEmpty() ? UNRESTRICTED : ofTokens;
        return new Caller(
                name, Permission.of(name, permissions), "name=" + name, name, name, methods(name, permissions));
    }

    /** Returns which methods a caller may call with which right; null if no permission names a method. */
    private @Nullable BiPredicate<Right, String> methods(String name, List<Permission> all) {
        if (reserved.isEmpty()) {
            return null;
        }
        List<Permission> own = all.stream().filter(each -> each.isFor(name)).toList();
        return (right, method) -> own.stream().anyMatch(each -> each.may().contains(right) && covers(each, method));
    }

    /** A permission that names no method covers all methods that no other permission names. */
    private boolean covers(Permission permission, String method) {
        return permission.methods().isEmpty()
                ? !reserved.contains(method)
                : permission.methods().contains(method);
    }

    /** Returns the voucher for a call that this node has authorized; empty if callers are off. */
    public String voucher(Caller caller) {
        return isOn ? secret + ' ' + caller.identity() : "";
    }

    /** Whether a node made this voucher. */
    public boolean isGenuine(String voucher) {
        return isSecret.test(voucher.substring(0, Math.max(0, voucher.indexOf(' '))));
    }

    /** Returns the caller of an authorized request, whose voucher may be empty. */
    public static String callerOf(String voucher, Caller client) {
        return voucher.isEmpty() ? client.identity() : voucher.substring(voucher.indexOf(' ') + 1);
    }
}
