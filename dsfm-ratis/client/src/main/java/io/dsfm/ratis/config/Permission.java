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
 * @param may the granted rights; at least one
 * @param methods the only methods of a service to which {@code submit} and {@code query} apply; empty for all methods
 *     that no permission names
 */
public record Permission(String name, Set<Right> may, List<String> methods) {

    private static final String EVERYBODY = "*";

    /** Copies the set. */
    public Permission {
        if (name.isEmpty() || may.isEmpty()) {
            throw new IllegalArgumentException(
                    "a permission needs a name and at least one right: name=" + name + ", may=" + may);
        }
        may = Collections.unmodifiableSet(EnumSet.copyOf(may));
        methods = List.copyOf(methods);
    }

    /** Creates a permission that names no methods. */
    public Permission(String name, Set<Right> may) {
        this(name, may, List.of());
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
        if (name.equals(EVERYBODY)) {
            return true;
        }
        if (isUri(certificateName)) {
            return isUri(name) && matches(name, certificateName);
        }
        return !isUri(name) && matches(name.toLowerCase(Locale.ROOT), certificateName.toLowerCase(Locale.ROOT));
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
