package io.dsfm.ratis.cli.call;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.OutputTarget;
import io.dsfm.ratis.cli.connect.Formats;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.ratis.wire.IdempotencyKeys;
import io.dsfm.ratis.wire.SocketTransport;
import io.dsfm.statemachine.Recipient;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

@Command(
        name = "tail",
        description = {
            "Prints the group's results as they are committed.",
            "Results appear in sequence order, without gaps or duplicates, even when nodes fail. Each has a line with its reply, followed by its events. Runs until interrupted, or until --count results are printed.",
            "Exits with 4 if no node is reachable for --deadline, or if --from is still beyond the newest result by then. Exits with 1 if the requested results are no longer retained; 'dsfm replay --results' can regenerate them."
        })
public final class TailCommand extends GroupCommand {

    private static final Duration STEP = Duration.ofMillis(100);

    @Mixin
    private TextOptions text;

    @Option(
            names = "--from",
            paramLabel = "S",
            defaultValue = "next",
            converter = FromConverter.class,
            description =
                    "The first sequence to print, 'first' for the oldest retained result, or 'next' (default) for new results only.")
    private long from;

    @Option(
            names = "--client",
            paramLabel = "ID",
            split = ",",
            description = "Only results of these clients; 0 means timers.")
    private List<Long> clients = List.of();

    @Option(
            names = "--event",
            paramLabel = "TYPE",
            split = ",",
            description =
                    "Only results with events of these types, and only those events. A type is a number or a name that the application defines.")
    private List<String> events = List.of();

    @Option(
            names = "--own",
            description =
                    "Only the events for your certificate or token, or for everybody. Does not need the right follow.")
    private boolean isOwn;

    @Option(
            names = "--for",
            paramLabel = "NAME",
            description = "Like --own, for another caller, or '#ID' for an anonymous client. Needs the right follow.")
    private @Nullable String recipientName;

    @Option(names = "--count", paramLabel = "N", description = "Stop after N results.")
    private @Nullable Long count;

    @Option(
            names = "--requests",
            description = "Also print each request, its caller and its idempotency key. Needs the right inspect.")
    private boolean showsRequests;

    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "Only the call with this idempotency key. Implies --requests.")
    private @Nullable String key;

    @Option(
            names = "--key-owner",
            paramLabel = "NAME",
            description = "Only the call whose --key belongs to this certificate name.")
    private @Nullable String keyOwner;

    @Option(
            names = "--source",
            paramLabel = "NODE",
            defaultValue = "any",
            converter = SourceConverter.class,
            description =
                    "The preferred node to read from: 'leader', 'follower' or 'any' (default). Falls back to any node."
                            + " 'primary' and 'secondary' are deprecated aliases.")
    private StreamOptions.Source source;

    @Option(
            names = "--raw",
            paramLabel = "FILE",
            description =
                    "Also write the results to FILE in binary form, which is identical on every node and in a replay.")
    private @Nullable Path raw;

    @Override
    public Integer call() throws Exception {
        if (count != null && count < 1) {
            throw usageError("--count: found " + count + "; accepted: a number from 1");
        }
        if (key == null && keyOwner != null) {
            throw usageError("--key-owner needs --key");
        }
        if (isOwn && recipientName != null) {
            throw usageError("--own cannot be combined with --for");
        }
        boolean needsSenders = showsRequests || key != null || !clients.isEmpty();
        if (recipient() != null && needsSenders) {
            throw usageError("--own and --for cannot be combined with --client, --requests or --key");
        }
        String problem = key == null ? null : IdempotencyKeys.problem(key, "");
        if (problem != null) {
            throw usageError("--key: " + problem);
        }
        try (Formats formats = text.formats(group)) {
            tail(formats);
            return ExitCode.OK.code();
        }
    }

    /** Returns whose events to print, or null for complete results. */
    private @Nullable Recipient recipient() {
        if (recipientName == null) {
            return isOwn ? Recipient.ANONYMOUS : null;
        }
        if (recipientName.matches("#[1-9][0-9]*")) {
            try {
                return new Recipient("", Long.parseLong(recipientName.substring(1)));
            } catch (NumberFormatException e) {
                throw usageError(
                        "--for: found " + recipientName + "; accepted: a client id up to " + Long.MAX_VALUE, e);
            }
        }
        if (recipientName.isEmpty()) {
            throw usageError("--for: found ''; accepted: a caller's name, or '#ID'");
        }
        return Recipient.named(recipientName);
    }

    private void tail(Formats formats) throws Exception {
        StreamOptions options = group.streamOptions()
                .from(from)
                .filter(new ResultFilter(Set.copyOf(clients), eventTypes(formats), recipient()))
                .source(source)
                .build();
        group.left(); // starts the deadline
        // This overload does not wait for a node, which could use up the deadline.
        try (ResultStream stream = ResultStream.open(options, SocketTransport.INSTANCE, null, () -> {})) {
            OutputTarget target = raw == null ? null : OutputTarget.of(raw);
            PrintWriter out =
                    target != null && target.isStandardOutput() ? new PrintWriter(Writer.nullWriter()) : out();
            try (OutputStream bytes =
                    target == null ? OutputStream.nullOutputStream() : new BufferedOutputStream(target.openInPlace())) {
                show(stream, formats, out, bytes);
            }
        } catch (IOException e) {
            throw CommandException.failed("the results cannot be written: file=" + raw + ", " + e, e);
        } catch (StreamEndedException e) {
            throw new CommandException(e.missing() == null ? ExitCode.FAILED : ExitCode.NOT_PERMITTED, message(e), e);
        }
    }

    private void show(ResultStream stream, Formats formats, PrintWriter out, OutputStream bytes)
            throws IOException, InterruptedException, CommandException, ConfigException {
        boolean isColoured = !text.json() && Ansi.AUTO.enabled();
        boolean isForRecipient = recipient() != null;
        long left = count == null ? Long.MAX_VALUE : count;
        KeySearch search = key == null ? null : new KeySearch(key, keyOwner, err());
        try (LoggedRequests requests = showsRequests || search != null ? new LoggedRequests(group) : null) {
            while (left > 0) {
                StreamResult result = stream.take(Duration.ZERO);
                if (result == null) {
                    bytes.flush();
                    out.flush();
                    result = stream.take(STEP);
                }
                if (result == null) {
                    requireConnected(stream);
                    requireReached(stream);
                    continue;
                }
                var request = requests == null || result.isTimer() ? null : requests.of(result, stream.groupId());
                if (search != null) {
                    if (request == null || !search.matches(result.sequence(), request)) {
                        continue;
                    }
                    request = request.toBuilder().setKey(key).build(); // the log may have only its hash
                }
                out.println(new TailText(formats.at(result.index()), text.json(), isColoured, isForRecipient, request)
                        .lines(result));
                if (search != null) {
                    out.flush(); // the search may not be idle again for a long time
                }
                bytes.write(result.encoded());
                left--;
            }
        } finally {
            out.flush();
        }
    }

    private void requireConnected(ResultStream stream) throws CommandException {
        if (stream.disconnectedFor().compareTo(group.deadline()) > 0) {
            long next = stream.nextSequence();
            throw CommandException.unreachable("no node is sending results: "
                    + (next > 0 ? "resume with --from " + next + ", " : "")
                    + "last failure: " + stream.lastFailure());
        }
    }

    /**
     * Fails if --from is still beyond the newest result at the deadline, because the sequence or the group is then
     * probably wrong. Waiting for the very next result has no timeout.
     */
    private void requireReached(ResultStream stream) throws CommandException {
        long newest = stream.newestSequence();
        boolean isBeyond = newest != ResultStream.UNKNOWN && from > newest + 1 && stream.nextSequence() == from;
        if (isBeyond && group.left().compareTo(STEP) < 0) {
            throw CommandException.unreachable(
                    "there is no result with this sequence yet: --from " + from + ", newest=" + newest + ", waited="
                            + group.deadline().toMillis()
                            + "ms; use --from next to wait for new results without a timeout");
        }
    }

    private static String message(StreamEndedException e) {
        return switch (e.reason()) {
            case TOO_OLD ->
                "results from sequence " + e.resumeSequence()
                        + " are no longer retained; the next retained one has sequence "
                        + e.oldestSequence() + "; 'dsfm replay DIRECTORY --from " + e.resumeSequence()
                        + " --to " + (e.oldestSequence() - 1) + " --results FILE' regenerates earlier ones, as far"
                        + " back as the snapshots (snapshots.kept) and the log in that directory reach";
            case TOO_SLOW ->
                "the node closed the stream because results were not read fast enough: resume with --from "
                        + e.resumeSequence();
            default -> String.valueOf(e.getMessage());
        };
    }

    private Set<Integer> eventTypes(Formats formats) throws CommandException {
        List<Integer> types = new ArrayList<>();
        for (String event : events) {
            try {
                types.add(formats.eventType(event.strip()));
            } catch (IllegalArgumentException e) {
                throw usageError("--event: " + e.getMessage(), e);
            }
        }
        return Set.copyOf(types);
    }

    private static final class FromConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String value) {
            if (value.equals("first")) {
                return StreamOptions.OLDEST;
            }
            if (value.equals("next")) {
                return StreamOptions.NEXT;
            }
            if (!value.matches("[1-9][0-9]{0,17}")) {
                throw new TypeConversionException(
                        "found '" + value + "'; accepted: a sequence from 1, 'first' or 'next'");
            }
            return Long.parseLong(value);
        }
    }

    static final class SourceConverter implements ITypeConverter<StreamOptions.Source> {
        @Override
        public StreamOptions.Source convert(String value) {
            return switch (value) {
                case "any" -> StreamOptions.Source.ANY;
                case "leader", "primary" -> StreamOptions.Source.LEADER;
                case "follower", "secondary" -> StreamOptions.Source.FOLLOWER;
                default ->
                    throw new TypeConversionException("found '" + value + "'; accepted: any, leader or follower");
            };
        }
    }
}
