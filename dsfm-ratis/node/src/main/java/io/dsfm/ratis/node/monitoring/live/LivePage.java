package io.dsfm.ratis.node.monitoring.live;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.http.HttpPage;
import io.dsfm.ratis.network.http.HttpReply;
import io.dsfm.ratis.network.http.HttpSite;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.tls.ClientTls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Serves the live page: HTML, scripts, styles, uPlot from its webjar, and the event feed. The page loads nothing from
 * other sites.
 *
 * <p>Threading: immutable.
 */
public final class LivePage {

    private static final String UPLOT_PROPERTIES = "/META-INF/maven/org.webjars.npm/uplot/pom.properties";
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/";
    private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|\\[.*]");
    private static final String HTML = "text/html; charset=utf-8";
    private static final String SCRIPT = "text/javascript; charset=utf-8";
    private static final String STYLES = "text/css; charset=utf-8";

    private final Supplier<NodeConfig> config;
    private final GroupPoller poller;

    /**
     * Creates the page. Polling starts with the first subscriber.
     *
     * @param config supplies this node's configuration, with the current members
     * @param own supplies this node's status, without blocking
     * @param methods supplies the times of this node's methods
     * @param results supplies the latest results, newest first; null if the page must not show them
     */
    public LivePage(
            Supplier<NodeConfig> config,
            Supplier<CompletableFuture<Status>> own,
            Supplier<List<MethodTimes>> methods,
            @Nullable Supplier<List<ResultLine>> results)
            throws ConfigException {
        this.config = config;
        this.poller = new GroupPoller(config, ClientTls.of(config.get(), "configuration"), own, methods, results);
    }

    public HttpSite site(Map<String, HttpPage> others) {
        Map<String, HttpPage> pages = new LinkedHashMap<>(others);
        String uplot = UPLOT + uplotVersion() + "/dist/";
        pages.put("/", accept -> reply("page.html", HTML, Map.of("Content-Security-Policy", policy())));
        pages.put("/page.css", accept -> reply("page.css", STYLES, Map.of()));
        for (String script : List.of("page.js", "group.js", "story.js", "charts.js", "methods.js")) {
            pages.put("/" + script, accept -> reply(script, SCRIPT, Map.of()));
        }
        pages.put("/uplot.css", accept -> reply(uplot + "uPlot.min.css", STYLES, Map.of()));
        pages.put("/uplot.js", accept -> reply(uplot + "uPlot.iife.min.js", SCRIPT, Map.of()));
        return new HttpSite(pages, Map.of("/events", poller), this::isOwnHost, this::isOfGroup);
    }

    /**
     * The Content Security Policy: scripts and styles from this node only, and events from group members only. It
     * ensures that application text cannot run as code.
     */
    private String policy() {
        return "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; base-uri 'none';"
                + " form-action 'none'; frame-ancestors 'none'; connect-src 'self' "
                + String.join(" ", addresses());
    }

    /** Returns the URLs of the members that have an HTTP address. */
    private List<String> addresses() {
        NodeConfig now = config.get();
        return now.members().stream()
                .map(NodeConfig.Member::httpAddress)
                .filter(Objects::nonNull)
                .map(address -> address(now, address))
                .toList();
    }

    static String address(NodeConfig config, HostPort address) {
        return (config.tls() == null ? "http://" : "https://") + address;
    }

    /** Whether a {@code Host} header is localhost, an IP address or a member's host. */
    private boolean isOwnHost(String host) {
        String asked = WebOrigin.of("http://" + host).host();
        return asked.equals(WebOrigin.LOCALHOST)
                || IP_ADDRESS.matcher(asked).matches()
                || addresses().stream()
                        .map(WebOrigin::of)
                        .anyMatch(known -> known.host().equals(asked));
    }

    /** Whether the origin is a member's page. A page fails over to another node's feed when its own node is down. */
    private boolean isOfGroup(String origin) {
        return addresses().stream().map(WebOrigin::of).anyMatch(WebOrigin.of(origin)::equals);
    }

    /** The resource is read on each request. */
    private static CompletableFuture<HttpReply> reply(String resource, String type, Map<String, String> headers) {
        return CompletableFuture.completedFuture(new HttpReply(200, type, resource(resource), headers));
    }

    private static String uplotVersion() {
        try (InputStream in = new ByteArrayInputStream(resource(UPLOT_PROPERTIES))) {
            Properties properties = new Properties();
            properties.load(in);
            return properties.getProperty("version");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read resource: name=" + UPLOT_PROPERTIES, e);
        }
    }

    private static byte[] resource(String name) {
        try (InputStream in = LivePage.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IOException("not on the class path");
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read resource: name=" + name, e);
        }
    }
}
