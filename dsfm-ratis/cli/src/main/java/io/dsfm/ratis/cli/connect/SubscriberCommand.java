package io.dsfm.ratis.cli.connect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ShutdownHook;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.http.HttpPage;
import io.dsfm.ratis.network.http.HttpPort;
import io.dsfm.ratis.network.http.HttpReply;
import io.dsfm.ratis.network.http.HttpSite;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/**
 * The base of a command that follows the group until it is stopped. It has the connection
 * options of the built-in commands, and logs at INFO. Create no logger before {@code call}, which would fix the level.
 *
 * <p>Threading: the main thread.
 */
public abstract class SubscriberCommand extends GroupCommand {

    private static final long STOP_SECONDS = 5;
    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            description = "Serve /metrics, /livez and /readyz at this address.")
    private @Nullable HostPort http;

    /** Returns stream options with the addresses, the expected group, the TLS settings and the token. */
    protected final StreamOptions.Builder streamOptions() throws ConfigException {
        return group.streamOptions();
    }

    /** Returns the formats of a service's versions; {@code jars} is called only if the group does not know enough. */
    protected final GroupFormats groupFormats(String application, Supplier<List<StateMachineProvider>> jars)
            throws ConfigException {
        return GroupFormats.of(group, application, jars);
    }

    /** Returns the instances in the file that {@code --config} names; empty without one. */
    protected final List<InstanceProfile> configuredInstances() throws ConfigException {
        NodeConfig config = group.config();
        return config == null ? List.of() : config.instances();
    }

    /** Returns {@code --deadline}, or null unless it is on the command line. */
    protected final @Nullable Duration givenDeadline() {
        return spec.commandLine().getParseResult().hasMatchedOption("--deadline") ? group.deadline() : null;
    }

    protected final Map<String, String> environment() {
        return program().environment();
    }

    /** Opens the port that {@code --http} names, if any. */
    protected final @Nullable HttpPort listen(Supplier<String> metrics, Supplier<HttpReply> readiness)
            throws CommandException {
        if (http == null) {
            return null;
        }
        InetSocketAddress address = new InetSocketAddress(http.host(), http.port());
        if (address.isUnresolved()) {
            throw CommandException.usage("--http: unknown host: found '" + http.host() + "'");
        }
        Map<String, HttpPage> pages = Map.of(
                "/metrics",
                        accept -> completedFuture(
                                new HttpReply(200, PROMETHEUS, metrics.get().getBytes(UTF_8))),
                "/livez", accept -> completedFuture(HttpReply.text(200, "alive")),
                "/readyz", accept -> completedFuture(readiness.get()));
        try {
            HttpPort port = new HttpPort(address, new HttpSite(pages, Map.of(), host -> true, origin -> false), null);
            LoggerFactory.getLogger(getClass()).info("serves metrics at http://{}/metrics", http);
            return port;
        } catch (UncheckedIOException e) {
            throw CommandException.failed("--http: " + e.getMessage(), e);
        }
    }

    /** Stops gracefully on SIGTERM or SIGINT, and exits with 0. Exiting within a write is safe, so the wait is short. */
    protected final ShutdownHook stopOnSignal(Runnable stop, Supplier<String> position) {
        return new ShutdownHook(stop, STOP_SECONDS, isStopped -> {
            String outcome = isStopped ? "stopped" : "stopped without an answer from the sink";
            LoggerFactory.getLogger(getClass()).info("{}: {}", outcome, position.get());
            Runtime.getRuntime().halt(ExitCode.OK.code());
        });
    }
}
