package io.dsfm.ratis.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the {@code permissions}, {@code callers} and {@code tokens} sections of a node's configuration. */
final class PermissionReader {

    private static final String KEY = "permissions";
    private static final String FOR = "for";
    private static final int PERMISSIONS_MAX = 1_000;
    private static final int CLIENTS_MAX = 100;
    private static final String ACCEPTED = "a list of 1 to " + PERMISSIONS_MAX + " permissions, each with name and may";
    private static final Pattern NAME = Pattern.compile("[!-~]{1,255}|token:\\P{Cc}{1,255}");
    private static final Pattern CALLER = Pattern.compile("(?!dsfm:)(" + NAME.pattern() + ")");
    private static final Pattern METHOD = Pattern.compile("\\w+");
    private static final Pattern ANY = Pattern.compile(".+");
    /** A path, an https address, or an http address on loopback. */
    private static final Pattern KEYS = Pattern.compile(
            "(?!.*://).+|https://[\\w\\[]\\S*|http://(localhost|127\\.0\\.0\\.1|\\[::1])(:\\d+)?(/\\S*)?");

    private static final String KEYS_RULE = "the path of a JWKS or PEM file, or the https address of a JWKS";
    private static final String NAME_RULE =
            "the name in a client's certificate, 1 to 255 visible ASCII characters, or a pattern with '*', or 'token:' and a subject";
    private static final String CALLER_RULE = "a name or pattern as in 'name', but not that of a node or group";
    private static final Pattern RIGHT =
            Pattern.compile(Arrays.stream(Right.values()).map(Right::text).collect(Collectors.joining("|")));
    private static final String RIGHT_RULE =
            Arrays.stream(Right.values()).map(Right::text).collect(Collectors.joining(" or "));

    private PermissionReader() {}

    /** Returns an empty list if the section is absent. */
    static List<Permission> read(YamlSection root) {
        if (!root.isGiven(KEY)) {
            return List.of();
        }

        List<Permission> permissions = new ArrayList<>();
        for (YamlSection section : root.sections(KEY, PERMISSIONS_MAX, ACCEPTED)) {
            permissions.addAll(entry(section));
        }
        if (!root.isGiven("tls") && !select(permissions, false).isEmpty()) {
            root.reportMissing(
                    "tls",
                    "a section with 'client-certificates: required', because permissions are based on client certificates"
                            + (root.isGiven("tokens") ? " unless their name starts with 'token:'" : ""));
        }
        if (!root.isGiven("tokens") && !select(permissions, true).isEmpty()) {
            root.reportMissing("tokens", "a section with issuer, audience and keys, because permissions name tokens");
        }
        return permissions;
    }

    /** Returns the permissions of one entry, in which {@code delegate} becomes a permission of its own. */
    private static List<Permission> entry(YamlSection section) {
        String name = section.text("name", NAME, NAME_RULE);
        Set<Right> may = rights(section);
        List<String> methods = section.isGiven("methods") || section.has("methods")
                ? section.requiredTexts("methods", PERMISSIONS_MAX, METHOD, "the name of an rpc, such as Cancel")
                : List.of();
        boolean delegates = may.remove(Right.DELEGATE);
        List<String> callers = delegates || section.isGiven(FOR) || section.has(FOR)
                ? section.requiredTexts(FOR, PERMISSIONS_MAX, CALLER, CALLER_RULE)
                : List.of();
        if (!delegates && !callers.isEmpty()) {
            section.reject(FOR, callers, "this key only in an entry whose 'may' has delegate");
        }
        if (delegates && may.isEmpty() && !methods.isEmpty()) {
            section.reject("methods", methods, "this key only in an entry whose 'may' has submit or query");
        }
        section.end();

        List<Permission> permissions = new ArrayList<>();
        if (name != null && !may.isEmpty()) {
            permissions.add(new Permission(name, may, methods));
        }
        if (name != null && delegates && !callers.isEmpty()) {
            permissions.add(Permission.delegate(name, callers));
        }
        return permissions;
    }

    /** Returns the permissions of tokens, or those of certificates. */
    static List<Permission> select(List<Permission> all, boolean ofTokens) {
        return all.stream()
                .filter(each -> each.name().startsWith(Tokens.PREFIX) == ofTokens)
                .toList();
    }

    /** Returns {@code network} with the settings for callers and tokens. */
    static Network readCallers(YamlSection root, Network network, List<Permission> all, ConfigPaths paths) {
        // Helm, like other YAML 1.1 tools, rewrites on and off as true and false.
        String callers;
        if (root.isText("callers", "true")) {
            callers = "on";
        } else if (root.isText("callers", "false")) {
            callers = "off";
        } else {
            callers = root.choice("callers", List.of("auto", "on", "off"), "auto");
        }
        YamlSection section = root.sectionIfGiven("tokens");
        Tokens tokens = section == null ? null : tokens(section, select(all, true), paths);
        if (!callers.equals("off")) {
            return network.withCallers(callers.equals("on"), tokens);
        }
        if (section != null) {
            root.reject("callers", "off", "auto or on, because a token names its caller");
        } else if (all.stream().anyMatch(each -> !each.methods().isEmpty())) {
            root.reject("callers", "off", "auto or on, because a permission with 'methods' or 'for' needs callers");
        }
        return network.withCallersOff();
    }

    private static @Nullable Tokens tokens(YamlSection section, List<Permission> permissions, ConfigPaths paths) {
        String issuer = section.text("issuer", ANY, "the exact value of the claim iss");
        String audience = section.text("audience", ANY, "a value of the claim aud");
        List<String> clients = section.texts("clients", CLIENTS_MAX, ANY, "a value of the claim client_id");
        String keys = section.text("keys", KEYS, KEYS_RULE);
        if (keys != null && !Tokens.isAddress(keys)) {
            keys = Objects.toString(paths.read(section, "keys", KEYS_RULE), null);
        }
        Duration refresh =
                section.duration("refresh", Duration.ofSeconds(1), Duration.ofHours(1), Duration.ofMinutes(1));
        boolean apiTls = !section.isText("api-tls", "false")
                && section.choice("api-tls", List.of("auto", "off"), "auto").equals("auto");
        section.end();
        return issuer == null || audience == null || keys == null
                ? null
                : new Tokens(issuer, audience, keys, refresh, apiTls, permissions, clients);
    }

    private static Set<Right> rights(YamlSection section) {
        List<String> texts = section.requiredTexts("may", Right.values().length, RIGHT, RIGHT_RULE);
        return Arrays.stream(Right.values())
                .filter(right -> texts.contains(right.text()))
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Right.class)));
    }
}
