package io.dsfm.ratis.config;

import java.time.Duration;
import java.util.List;

/**
 * Which bearer tokens the API port accepts.
 *
 * @param issuer the required {@code iss} claim
 * @param audience a required value of the {@code aud} claim
 * @param keys the address of a JWKS, or the path of a file with a JWKS or with PEM
 * @param refresh how often the address is fetched
 * @param apiTls whether the API port uses TLS if the group does
 * @param permissions the rights of tokens, whose names start with {@link #PREFIX}
 */
public record Tokens(
        String issuer, String audience, String keys, Duration refresh, boolean apiTls, List<Permission> permissions) {

    /** Precedes a token's subject in a caller's name, so that no subject can pose as a certificate. */
    public static final String PREFIX = "token:";

    /** Copies the list. */
    public Tokens {
        permissions = List.copyOf(permissions);
    }

    /** Whether this value of {@link #keys} is an address, and not a path. */
    public static boolean isAddress(String keys) {
        return keys.contains("://");
    }
}
