package io.dsfm.ratis.cli.connect;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.connect.GroupHistory.Answer;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.proto.HistoryRequest;
import io.dsfm.ratis.proto.VersionHistory;
import io.dsfm.ratis.proto.VersionSpan;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The text format of each version of a service, built from the schemas that the group holds. The application's jars are
 * needed only for what no node knows: results from before the nodes recorded their versions.
 *
 * <p>Threading: one thread at a time.
 *
 * <p>Failure: a {@link CommandException} means that no node could tell for now.
 */
public final class GroupFormats implements AutoCloseable {

    interface Source extends AutoCloseable {

        /** Returns the first answer that suffices, or else all answers; at least one. */
        List<Answer> ask(HistoryRequest request, Predicate<Answer> suffices) throws CommandException;

        /** Counts the lost connections. After one, a node may have restarted with another jar. */
        long losses();

        @Override
        void close();
    }

    private static final int UNKNOWN = 0;
    private static final int ACTIVE = 0;

    /** How long to wait for a node to commit a result that the caller already has. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Source nodes;
    private final Function<byte[], Optional<TextFormat>> decoder;
    private final Supplier<List<StateMachineProvider>> jars;
    private final Map<String, VersionHistory> histories = new HashMap<>();
    private final Map<Integer, Optional<TextFormat>> formats = new HashMap<>();
    /** The versions whose schema no reachable node had, as opposed to those that are no service. */
    private final Set<Integer> missing = new HashSet<>();

    private final Map<StateMachineProvider, TextFormat> ofJars = new HashMap<>();
    private @Nullable List<StateMachineProvider> builds;
    private int activeVersion;
    private long losses;

    /** Up to this index, all nodes were asked, so that asking again would not help. */
    private long exhaustedIndex;

    GroupFormats(
            Source nodes, Function<byte[], Optional<TextFormat>> decoder, Supplier<List<StateMachineProvider>> jars) {
        this.nodes = nodes;
        this.decoder = decoder;
        this.jars = jars;
    }

    public static GroupFormats of(GroupOptions group, String application, Supplier<List<StateMachineProvider>> jars)
            throws ConfigException {
        return new GroupFormats(new GroupHistory(group, application), ApiPorts::textFormat, jars);
    }

    /** Returns the format of the version that the leader runs; empty if the group has no service's schema for it. */
    public Optional<TextFormat> active() throws CommandException {
        exhaustedIndex = 0;
        ask(HistoryRequest.newBuilder().setSchemaOf(ACTIVE), Answer::isFromLeader);
        return formatOf(activeVersion);
    }

    /** Returns the version that the nodes last reported as active; 0 if none has answered. */
    int activeVersion() {
        return activeVersion;
    }

    /**
     * Returns the format of the version that executed a log entry. If no node knows it, returns the formats that may
     * fit, the most likely first.
     */
    public List<TextFormat> at(long index) throws CommandException {
        fetchHistory(index);
        int version = versionAt(index);
        Optional<TextFormat> exact = version == UNKNOWN ? Optional.empty() : formatOf(version);
        if (exact.isPresent()) {
            return List.of(exact.get());
        }
        if (missing.contains(version)) {
            // Forgotten, so that the caller's retry asks the nodes again.
            missing.remove(version);
            formats.remove(version);
            throw CommandException.unreachable("no reachable node has the schema of version " + version);
        }
        int next = spansAfter(index)
                .min(Comparator.comparingLong(VersionSpan::getFirstIndex))
                .map(VersionSpan::getVersion)
                .orElse(activeVersion);
        return candidates(version == UNKNOWN ? next : version);
    }

    /** Asks until the version of an entry is known, or it is clear that no node knows it. */
    private void fetchHistory(long index) throws CommandException {
        long startNanos = System.nanoTime();
        while (versionAt(index) == UNKNOWN && index > exhaustedIndex) {
            List<Answer> answers =
                    ask(HistoryRequest.newBuilder(), answer -> versionAt(answer.history(), index) != UNKNOWN);
            long reached = answers.stream()
                    .mapToLong(answer -> answer.history().getThroughIndex())
                    .max()
                    .orElseThrow();
            if (answers.stream().noneMatch(Answer::isSupported)) {
                exhaustedIndex = Long.MAX_VALUE;
            } else if (reached < index) {
                awaitCommit(index, startNanos);
            } else if (versionAt(index) == UNKNOWN) {
                // The gap in the nodes' histories lasts until the next span that one of them knows.
                exhaustedIndex = spansAfter(index)
                        .mapToLong(span -> span.getFirstIndex() - 1)
                        .min()
                        .orElse(reached);
            }
        }
    }

    private static void awaitCommit(long index, long startNanos) throws CommandException {
        if (System.nanoTime() - startNanos >= PATIENCE_NANOS) {
            throw CommandException.unreachable("no reachable node has committed the entry: index=" + index);
        }
        LockSupport.parkNanos(RETRY_NANOS);
    }

    /** Returns the formats of all versions, the active one first. */
    List<TextFormat> all() throws CommandException {
        return candidates(activeVersion);
    }

    /** Like {@link #all}, without asking the group. */
    public List<TextFormat> known() {
        return known(activeVersion);
    }

    private List<TextFormat> candidates(int likely) throws CommandException {
        for (int version :
                spansAfter(-1).map(VersionSpan::getVersion).distinct().toList()) {
            formatOf(version);
        }
        return known(likely);
    }

    private List<TextFormat> known(int likely) {
        if (builds == null) {
            builds = jars.get().stream()
                    .filter(build -> build.schema().length > 0)
                    .toList();
        }
        List<Integer> versions = Stream.concat(
                        formats.keySet().stream(), builds.stream().map(StateMachineProvider::specificationVersion))
                .distinct()
                .sorted(Comparator.comparing((Integer version) -> version != likely)
                        .thenComparing(Comparator.reverseOrder()))
                .toList();
        List<TextFormat> found = new ArrayList<>();
        for (int version : versions) {
            formats.getOrDefault(version, Optional.empty())
                    .or(() -> builds.stream()
                            .filter(build -> build.specificationVersion() == version)
                            .findFirst()
                            .map(build -> ofJars.computeIfAbsent(build, StateMachineProvider::textFormat)))
                    .ifPresent(found::add);
        }
        return found.isEmpty() ? List.of(TextFormat.HEXADECIMAL) : found;
    }

    /** Returns the format of a version; empty if no reachable node has its schema. */
    Optional<TextFormat> formatOf(int version) throws CommandException {
        if (!formats.containsKey(version)) {
            ask(
                    HistoryRequest.newBuilder().setSchemaOf(version),
                    answer -> answer.history().getSchemasCount() > 0);
            if (!formats.containsKey(version)) {
                formats.put(version, Optional.empty());
                missing.add(version);
            }
        }
        return formats.get(version);
    }

    private List<Answer> ask(HistoryRequest.Builder request, Predicate<Answer> suffices) throws CommandException {
        List<Answer> answers = nodes.ask(request.build(), suffices);
        if (losses != nodes.losses()) {
            losses = nodes.losses();
            formats.clear();
            missing.clear();
        }
        for (Answer answer : answers) {
            activeVersion = answer.history().getActiveVersion();
            histories.put(answer.node().getNode(), answer.history());
            answer.history()
                    .getSchemasList()
                    .forEach(schema -> formats.put(
                            schema.getVersion(),
                            decoder.apply(schema.getSchema().toByteArray())));
        }
        return answers;
    }

    private Stream<VersionSpan> spansAfter(long index) {
        return histories.values().stream()
                .flatMap(history -> history.getSpansList().stream())
                .filter(span -> span.getFirstIndex() > index && span.getVersion() != UNKNOWN);
    }

    private int versionAt(long index) {
        int version = UNKNOWN;
        for (VersionHistory history : histories.values()) {
            version = Math.max(version, versionAt(history, index));
        }
        return version;
    }

    private static int versionAt(VersionHistory history, long index) {
        for (int i = history.getSpansCount() - 1; i >= 0 && index <= history.getThroughIndex(); i--) {
            if (history.getSpans(i).getFirstIndex() <= index) {
                return history.getSpans(i).getVersion();
            }
        }
        return UNKNOWN;
    }

    @Override
    public void close() {
        nodes.close();
    }
}
