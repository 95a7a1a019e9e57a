package io.dsfm.ratis.network.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Permission;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.config.Tokens;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.wire.Delegation;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives authenticated clients their identity and their methods. Also makes and checks vouchers, of which there are
 * four kinds.
 *
 * <pre>
 * SECRET CALLER   an API port tells its leader whose call it forwards, and has authorized
 * shard CALLER    the same for another shard, which must not learn the secret; it checks the node's certificate instead
 * for CALLER      a gateway acts for a caller; the node checks the permissions of both
 * SECRET!         the proof that an input is the node's own
 * </pre>
 *
 * <p>Threading: thread-safe.
 */
public final class CallerPolicy {

    private static final List<Permission> UNRESTRICTED =
            List.of(new Permission("*", Set.of(Right.SUBMIT, Right.QUERY)));

    private static final String SHARD = "shard ";
    private static final String PROOF = "!";

    /** A cache of names is cleared when it reaches this size. */
    private static final int NAMES_KEPT_MAX = 10_000;

    private final GroupPolicy groups;
    private final String proof;
    private final List<Permission> ofCertificates;
    private final List<Permission> ofTokens;
    private final Set<String> reserved;
    private final boolean isConfigured;
    private final boolean isOn;
    private final String secret;
    private final Predicate<String> isSecret;
    /** Cached, because a gateway names a caller in each call, and matching it with all permissions is slow. */
    private final Map<String, Caller> delegated = new ConcurrentHashMap<>();

    /** Creates the policy of a node with this secret; {@code isSecret} recognizes those of all nodes. */
    public CallerPolicy(NodeConfig config, String secret, Predicate<String> isSecret) {
        Tokens tokens = config.network().tokens();
        ofCertificates = config.tls() == null ? List.of() : config.tls().permissions();
        ofTokens = tokens == null ? List.of() : tokens.permissions();
        reserved = Stream.concat(ofCertificates.stream(), ofTokens.stream())
                .filter(permission -> !permission.isDelegation())
                .flatMap(permission -> permission.methods().stream())
                .collect(Collectors.toUnmodifiableSet());
        isConfigured = config.network().callers()
                || tokens != null
                || !reserved.isEmpty()
                || ofCertificates.stream().anyMatch(Permission::isDelegation);
        this.secret = secret;
        this.isSecret = isSecret;
        groups = new GroupPolicy(config);
        isOn = isConfigured || (groups.seesCertificates() && !config.network().areCallersOff());
        // A custom network may have no secrets. The leader then still knows its own proof.
        proof = (secret.isEmpty() ? UUID.randomUUID().toString() : secret) + PROOF;
    }

    public GroupPolicy groups() {
        return groups;
    }

    /** Whether callers are recorded, as they are wherever clients authenticate, unless they are off. */
    public boolean isOn() {
        return isOn;
    }

    /** Whether only certificates turn callers on. With the same file, a node up to version 1.1 records no callers. */
    public boolean isImplied() {
        return isOn && !isConfigured;
    }

    /** Whether any permission names a certificate. */
    public boolean hasPermissions() {
        return !ofCertificates.isEmpty();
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
        if (GroupPolicy.isNameOfGroup(client.keyOwner()) && (isOn || hasPermissions())) {
            return new Caller("", Set.of(), "a certificate cannot have the name of a group: name=" + client.keyOwner());
        }
        boolean isNode = client.keyOwner().isEmpty() && !name.isEmpty();
        List<Permission> permissions = ofCertificates.isEmpty() ? UNRESTRICTED : ofCertificates;
        BiPredicate<Right, String> methods = isNode ? null : methods(name, permissions);
        return new Caller(
                client.name(),
                client.rights(),
                client.description(),
                client.keyOwner(),
                name,
                methods,
                actsFor(name, permissions));
    }

    public Caller ofToken(String subject) {
        String name = Tokens.PREFIX + subject;
        List<Permission> permissions = ofTokens.isEmpty() && ofCertificates.isEmpty() ? UNRESTRICTED : ofTokens;
        return of(name, permissions);
    }

    private Caller of(String name, List<Permission> permissions) {
        return new Caller(
                name,
                Permission.of(name, permissions),
                "name=" + name,
                name,
                name,
                methods(name, permissions),
                actsFor(name, permissions));
    }

    /** Returns a caller that a gateway names. It has no rights if it is malformed, or if no permission lists it. */
    public Caller ofDelegated(String name) {
        Caller known = delegated.get(name);
        if (known != null) {
            return known;
        }
        String problem = Delegation.problem(name);
        if (problem != null) {
            return new Caller("", Set.of(), problem);
        }
        if (delegated.size() >= NAMES_KEPT_MAX) {
            delegated.clear();
        }
        Caller caller = of(name, name.startsWith(Tokens.PREFIX) ? ofTokens : ofCertificates);
        delegated.put(name, caller);
        return caller;
    }

    /** Returns for which callers a gateway may act. It still gets the events of one that has lost its own rights. */
    private Predicate<String> actsFor(String gateway, List<Permission> all) {
        List<Permission> own = all.stream()
                .filter(each -> each.isDelegation() && each.isFor(gateway))
                .toList();
        return name -> own.stream().anyMatch(each -> each.delegatesFor(name)) && Delegation.problem(name) == null;
    }

    /** Returns the caller of the calls from a group with this name. */
    public Caller ofGroup(String name) {
        return ofName(GroupPolicy.PREFIX + name);
    }

    private Caller ofName(String name) {
        if (ofCertificates.isEmpty()) {
            return new Caller("", Caller.ANYBODY.rights(), "", name, name, methods(name, UNRESTRICTED));
        }
        Set<Right> rights = name.isEmpty() ? Set.of() : Permission.of(name, ofCertificates);
        return new Caller(name, rights, "name=" + name, name, name, methods(name, ofCertificates));
    }

    /** Whether a client is a node of another group that this node's files know, and so needs a session for its calls. */
    public boolean isPeer(Caller client) {
        String group = GroupPolicy.groupOf(client);
        return !group.isEmpty()
                && (groups.isListed(group) || !ofGroup(group).rights().isEmpty());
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

    /** Returns the voucher for a call that this node forwards to another shard; empty if no client there has a name. */
    public String shardVoucher(Caller caller) {
        if (!groups.seesCertificates()) {
            return "";
        }
        // With callers off, only permissions give a client a name.
        return SHARD + (isOn ? caller.identity() : caller.name());
    }

    /** Returns the caller for whom another shard's node vouches, with this node's permissions; null for any other client or voucher. */
    public @Nullable Caller ofShardVoucher(Caller client, String voucher) {
        if (!voucher.startsWith(SHARD) || !groups.isShard(client)) {
            return null;
        }
        String name = voucher.substring(SHARD.length());
        if (GroupPolicy.isNameOfGroup(name)) {
            return new Caller(name, Set.of(), "a client cannot have the name of a group: name=" + name);
        }
        return name.startsWith(Tokens.PREFIX) ? ofToken(name.substring(Tokens.PREFIX.length())) : ofName(name);
    }

    /** Returns the voucher for this node's own inputs and queries. It must never be sent to another group. */
    public String proof() {
        return proof;
    }

    /** Whether a voucher is the {@link #proof} of a node of this group. */
    public boolean isProof(String voucher) {
        return MessageDigest.isEqual(voucher.getBytes(UTF_8), proof.getBytes(UTF_8))
                || (looksLikeProof(voucher) && isSecret.test(voucher.substring(0, voucher.length() - PROOF.length())));
    }

    public static boolean looksLikeProof(String voucher) {
        return voucher.endsWith(PROOF) && voucher.indexOf(' ') < 0;
    }

    /** Whether a node made this voucher. */
    public boolean isGenuine(String voucher) {
        return isSecret.test(voucher.substring(0, Math.max(0, voucher.indexOf(' '))));
    }

    /**
     * Returns the caller of an authorized request, whose voucher may be empty.
     *
     * @param client the identity of the client that has sent it; empty if that is anonymous
     */
    public static String callerOf(String voucher, String client) {
        if (voucher.isEmpty()) {
            return client;
        }
        int space = voucher.indexOf(' ');
        // A shard's node has no identity while this node records no callers.
        boolean isAnonymous = space < 0 || (voucher.startsWith(SHARD) && client.isEmpty());
        return isAnonymous ? "" : voucher.substring(space + 1);
    }
}
