package io.dsfm.export.command;

import static java.util.stream.Collectors.joining;

import io.dsfm.export.ExportException;
import io.dsfm.export.ExportStatus;
import io.dsfm.export.Exporter;
import io.dsfm.export.Sink;
import io.dsfm.export.mirror.Mirror;
import io.dsfm.export.mirror.Source;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ShutdownHook;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.SubscriberCommand;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.network.http.HttpPort;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.Unmatched;

/** {@code dsfm export}: copies the group's events to a sink, or mirrors its tables. */
@Command(
        name = "export",
        description = {
            "Copies the group's events to a database or to Kafka, exactly once and in order. With --tables, keeps PostgreSQL tables equal to a service's tables instead; with --shards, to those of all shards.",
            "Runs until it is stopped, and resumes after outages of the sink or the group. Start a second exporter for availability: the one that starts last is active, and the other stands by.",
            "An export of events never skips a result: it exits with 7 if the next one is no longer retained, and with 8 if the group has another history, as after a restore. With --deadline, exits with 4 if it cannot start in that time."
        })
final class ExportCommand extends SubscriberCommand {

    private static final int WINDOW_BYTES = 4 << 20;

    @Mixin
    private JdbcOptions jdbc;

    @Mixin
    private KafkaOptions kafka;

    @Option(names = "--user", paramLabel = "USER", description = "The user name for the sink.")
    private @Nullable String user;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "A file with the sink's password, read at each connection (default: the " + Password.VARIABLE
                    + " environment variable).")
    private @Nullable Path passwordFile;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            defaultValue = "default",
            description = "The name of the export, which its active and standby exporters share (default: default).")
    private String name;

    @Option(
            names = "--from",
            paramLabel = "S",
            converter = FromConverter.class,
            description =
                    "Where a new export starts: a sequence (default: 1), or 'first' for the oldest retained result. Ignored once the sink has a position.")
    private @Nullable Long from;

    @Option(names = "--base64", description = "Export the events' raw bytes instead of their fields.")
    private boolean isBase64;

    /** Collected here, because picocli's message would repeat a misplaced password. */
    @Unmatched
    private List<String> unknown = new ArrayList<>();

    /** Why the exporter did not start within the deadline. Written by a timer. */
    private volatile @Nullable String timeout;

    /** An export of events, or a mirror. It has a status for each sink, and a mirror of all shards has a sink for each. */
    private record Job(
            Work work, Runnable stop, BooleanSupplier hasStarted, Supplier<Map<String, ExportStatus>> sinks) {

        /** Returns the status of a sink that has a problem, or else of the first. */
        ExportStatus status() {
            return Collections.min(
                    sinks.get().values(),
                    Comparator.comparing(sink -> sink.problem().isEmpty()));
        }

        String sequences() {
            return sinks.get().values().stream()
                    .map(sink -> Long.toString(sink.sequence()))
                    .collect(joining(","));
        }
    }

    private interface Work {
        void run() throws ExportException, InterruptedException;
    }

    @Override
    public Integer call() throws Exception {
        requireNoUnknown();
        Destination destination = destination(List.of(jdbc, kafka));
        return jdbc.isMirror() ? mirror() : exportEvents(destination);
    }

    private int mirror() throws Exception {
        if (from != null || isBase64) {
            throw CommandException.usage("--tables takes no --from or --base64: a mirror starts from the current rows");
        }
        List<Source> sources = new ArrayList<>();
        if (group.coversAllShards()) {
            for (GroupOptions shard : group.shards()) {
                sources.add(new Source(clients(shard), group.shardMap(), shard.shardName()));
            }
        } else {
            sources.add(new Source(clients(group), null, ""));
        }
        Mirror mirror;
        try {
            Supplier<String> password = Password.source(passwordFile, environment());
            mirror = jdbc.mirror(new Destination.Shared(name, user, password, result -> List.of()), sources);
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
        }
        return run(new Job(mirror::run, mirror::stop, mirror::hasStarted, mirror::status), jdbc);
    }

    private static Supplier<ClientOptions> clients(GroupOptions source) throws ConfigException {
        StreamOptions known = source.streamOptions().build();
        return () -> ClientOptions.builder(known.addresses())
                .group(known.group())
                .groupId(known.groupId())
                .tls(known.tls())
                .token(known.token())
                .build();
    }

    private int exportEvents(Destination destination) throws Exception {
        StreamOptions options = streamOptions()
                .from(Objects.requireNonNullElse(from, 1L))
                .source(StreamOptions.Source.LEADER) // never lags, and has the results that the clients got
                .windowBytes(WINDOW_BYTES)
                .build();
        List<InstanceProfile> instances = configuredInstances();
        ApplicationEvents events =
                new ApplicationEvents(application -> builds(application, instances), this::groupFormats);
        Sink sink;
        try {
            Supplier<String> password = Password.source(passwordFile, environment());
            sink = destination.sink(new Destination.Shared(name, user, password, events));
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
        }
        Exporter.Builder builder = Exporter.builder(options, sink);
        Exporter exporter = (isBase64 ? builder : builder.versionCheck(events)).build();
        try (events) {
            return run(
                    new Job(
                            exporter::run,
                            exporter::stop,
                            exporter::hasStarted,
                            () -> Map.of(sink.toString(), exporter.status())),
                    destination);
        }
    }

    private int run(Job job, Destination destination) throws Exception {
        HttpPort port = listen(() -> ExportPages.metrics(job.sinks().get()), () -> ExportPages.readiness(job.status()));
        ShutdownHook shutdown = stopOnSignal(job.stop(), () -> "sequence=" + job.sequences());
        try (port;
                shutdown) {
            stopUnlessStarted(job);
            job.work().run();
        } catch (ExportException e) {
            throw failure(e, destination, job.status().sequence() > 0);
        }
        if (timeout != null) {
            throw new CommandException(ExitCode.UNREACHABLE, timeout);
        }
        return ExitCode.OK.code();
    }

    private void requireNoUnknown() throws CommandException {
        if (!unknown.isEmpty()) {
            String option = unknown.get(0).split("=", 2)[0];
            throw new CommandException(
                    ExitCode.USAGE,
                    (option.matches("--[a-z-]{1,32}") ? "unknown option " + option : "an argument belongs to no option")
                            + "; see 'dsfm export --help'"
                            + (option.startsWith("--pass") ? "; a password comes from " + Password.SOURCES : ""));
        }
    }

    private static Destination destination(List<Destination> all) throws CommandException {
        List<Destination> selected =
                all.stream().filter(Destination::isSelected).toList();
        if (selected.size() != 1) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "give the options of exactly one sink: "
                            + all.stream().map(Destination::option).collect(joining(" or ")));
        }
        return selected.get(0);
    }

    private static List<StateMachineProvider> builds(String application, List<InstanceProfile> instances)
            throws IOException {
        List<StateMachineProvider> builds = new ArrayList<>(Variants.reloaded());
        for (InstanceProfile instance : instances) {
            Path jar = instance.jar();
            if (jar != null) {
                builds.add(VariantJar.open(jar, application, instance.variant()));
            }
        }
        return builds;
    }

    private void stopUnlessStarted(Job job) {
        Duration deadline = givenDeadline();
        if (deadline != null) {
            CompletableFuture.delayedExecutor(deadline.toMillis(), TimeUnit.MILLISECONDS)
                    .execute(() -> {
                        ExportStatus status = job.status();
                        if (!job.hasStarted().getAsBoolean()) {
                            timeout = "the export did not start: deadline=" + deadline.toMillis() + "ms; "
                                    + (status.problem().isEmpty()
                                            ? "the sink or the group has not answered"
                                            : status.problem());
                            job.stop().run();
                        }
                    });
        }
    }

    private static CommandException failure(ExportException failure, Destination destination, boolean hasPosition) {
        String message = String.valueOf(failure.getMessage());
        return switch (failure.reason()) {
            case NOT_RETAINED ->
                new CommandException(
                        ExitCode.NOT_RETAINED,
                        message
                                + "\n'dsfm replay --results' can write the missing results to a file, which you must load yourself."
                                + "\nTo continue without them, "
                                + (hasPosition ? destination.adviceAfterGap() : "start with --from first") + "."
                                + "\nTo prevent this, raise stream.disk-results and stream.disk-bytes.");
            case OTHER_HISTORY ->
                new CommandException(
                        ExitCode.OTHER_HISTORY,
                        message
                                + "\nCheck with 'dsfm status' that these are the right nodes, and that none has diverged."
                                + "\nIf the sink holds another group or shard, give this one its own --table or --topic."
                                + "\nIf the group was restored, " + destination.adviceAfterRestore() + ".");
            case NOT_PERMITTED -> new CommandException(ExitCode.NOT_PERMITTED, message);
            case INVALID -> new CommandException(ExitCode.USAGE, message, failure);
            case SINK -> new CommandException(ExitCode.FAILED, message);
        };
    }

    private static final class FromConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String value) {
            if (!value.matches("first|[1-9][0-9]{0,17}")) {
                throw new TypeConversionException("found '" + value + "'; accepted: a sequence from 1, or 'first'");
            }
            return value.equals("first") ? StreamOptions.OLDEST : Long.parseLong(value);
        }
    }
}
