package io.dsfm.ratis.network.http;

import java.util.Map;
import java.util.function.Predicate;

/**
 * The routes of an HTTP port.
 *
 * @param pages handlers by path, such as {@code /metrics}
 * @param feeds server-sent event feeds by path
 * @param isOwnHost whether a {@code Host} header, such as {@code n1:9001}, names this node; protects against DNS
 *     rebinding
 * @param mayListen whether CORS allows an origin, such as {@code http://127.0.0.1:9101}, to read the feeds
 */
public record HttpSite(
        Map<String, HttpPage> pages,
        Map<String, EventFeed> feeds,
        Predicate<String> isOwnHost,
        Predicate<String> mayListen) {}
