package io.dsfm.ratis.config;

import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Grants rights to clients whose certificate or token has a matching name.
 *
 * @param name a DNS name or URI. {@code *} matches any run of characters, and a name of just {@code *} matches both
 *     kinds. DNS names are case-insensitive. Only a name that starts with {@code token:} matches tokens
 * @param may the granted rights; at least one. {@link Right#DELEGATE} counts only alone, see {@link #delegate}. Beside
 *     other rights it is dropped, so that a set of all rights does not grant it
 * @param methods the only methods of a service to which {@code submit} and {@code query} apply; empty for all methods
 *     that no permission names. The right {@code delegate} applies to callers instead, whose patterns are then here
 */
public record Permission(String name, Set<Right> may, List<String> methods) {

    private static final String EVERYBODY = "*";

    /** Copies the set. */
    public Permission {
        if (name.isEmpty() || may.isEmpty()) {
            throw new IllegalArgumentException(
                    "a permission needs a name and at least one right: name=" + name + ", may=" + may);
        }
        methods = List.copyOf(methods);
        Set<Right> granted = EnumSet.copyOf(may);
        boolean namesCallers = methods.stream().anyMatch(each -> !each.matches("\\w+"));
        if (granted.size() > 1 && !namesCallers) {
            granted.remove(Right.DELEGATE);
        }
        may = Collections.unmodifiableSet(granted);
        if (may.contains(Right.DELEGATE) && (may.size() > 1 || methods.isEmpty() || methods.contains(""))) {
            throw new IllegalArgumentException("the right 'delegate' needs a permission of its own, with callers: name="
                    + name + ", may=" + may + ", for=" + methods + "; use Permission.delegate");
        }
    }

    /** Creates a permission that names no methods. */
    public Permission(String name, Set<Right> may) {
        this(name, may, List.of());
    }

    /**
     * Creates a permission to act for other callers, as {@code may: [delegate]} with {@code for} does in a file.
     *
     * @param callers at least one name or pattern, as for {@link #name}
     */
    public static Permission delegate(String name, List<String> callers) {
        return new Permission(name, Set.of(Right.DELEGATE), callers);
    }

    /** Whether this permission grants {@code delegate}, and so names callers instead of methods. */
    public boolean isDelegation() {
        return may.contains(Right.DELEGATE);
    }

    /** Whether this permission lets its holder act for a caller. */
    public boolean delegatesFor(String caller) {
        boolean isToken = caller.startsWith(Tokens.PREFIX);
        return isDelegation()
                && methods.stream().anyMatch(each -> each.startsWith(Tokens.PREFIX) == isToken && isFor(each, caller));
    }

    /** Returns the union of the rights that the permissions grant to a certificate name. */
    public static Set<Right> of(String certificateName, Collection<Permission> permissions) {
        Set<Right> rights = EnumSet.noneOf(Right.class);
        for (Permission permission : permissions) {
            if (permission.isFor(certificateName)) {
                rights.addAll(permission.may);
            }
        }
        return rights;
    }

    /** Whether the name matches. The caller keeps the permissions of certificates and tokens apart. */
    public boolean isFor(String certificateName) {
        return isFor(name, certificateName);
    }

    private static boolean isFor(String pattern, String caller) {
        if (pattern.equals(EVERYBODY)) {
            return true;
        }
        if (isUri(caller)) {
            return isUri(pattern) && matches(pattern, caller);
        }
        return !isUri(pattern) && matches(pattern.toLowerCase(Locale.ROOT), caller.toLowerCase(Locale.ROOT));
    }

    private static boolean isUri(String name) {
        return name.indexOf(':') >= 0;
    }

    /** Matches a glob pattern in O(pattern length * text length) time at worst. */
    private static boolean matches(String pattern, String text) {
        String[] literals = pattern.split("\\*", -1);
        if (literals.length == 1) {
            return pattern.equals(text);
        }
        int end = literals[0].length();
        for (int i = 1; i < literals.length - 1; i++) {
            int start = text.indexOf(literals[i], end);
            if (start < 0) {
                return false;
            }
            end = start + literals[i].length();
        }
        return text.startsWith(literals[0]) && text.substring(end).endsWith(literals[literals.length - 1]);
    }
}
