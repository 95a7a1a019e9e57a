package io.dsfm.ratis.cli.data;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ByteProgress;
import io.dsfm.ratis.cli.common.ConfigOverrides;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.cli.common.OutputJson;
import io.dsfm.ratis.cli.common.StandardOutput;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.past.PastEvent;
import io.dsfm.ratis.stored.past.PastProgress;
import io.dsfm.ratis.stored.past.PastRange;
import io.dsfm.ratis.stored.past.PastSource;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the output that the commands about a range of the past share. */
abstract class PastCommand extends DsfmCommand {
    @Mixin
    SourceOptions source;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "Use the jars of this node configuration.")
    private @Nullable Path configFile;

    @Mixin
    private ConfigOverrides overrides;

    @Option(names = "--from", paramLabel = "SEQUENCE|TIME", description = "The first input (default: the oldest).")
    private @Nullable RestorePoint from;

    @Option(names = "--until", paramLabel = "SEQUENCE|TIME", description = "The last input (default: the newest).")
    private RestorePoint until = RestorePoint.END;

    @Option(names = "--json", description = "Print one JSON object per line.")
    boolean json;

    /** UTF-8 in every locale, so that no text is lost. */
    PrintWriter lines = new PrintWriter(StandardOutput.bytes(), false, StandardCharsets.UTF_8);

    /** Prints the answer to {@link #lines}, and returns a summary for standard error. */
    abstract String answer(PastSource stored, PastRange range, PastProgress progress)
            throws IOException, ConfigException, DamagedDataException;

    @Override
    public Integer call() throws Exception {
        source.applyDefaults(this, overrides.readIfGiven(configFile));
        try {
            String summary = answer(source.selected(), new PastRange(from, until), new PrintedProgress());
            lines.flush();
            printError(summary);
        } catch (IOException | UncheckedIOException | VersionException | ExecutionException e) {
            throw source.failure("history", e);
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()), e);
        }
        return ExitCode.OK.code();
    }

    private final class PrintedProgress implements PastProgress {
        private final ByteProgress progress = new ByteProgress(err(), "read", System::nanoTime);

        @Override
        public void onMessage(String line) {
            printError(line);
        }

        @Override
        public void onProgress(Supplier<String> position) {
            progress.show(() -> "replayed to " + position.get());
            lines.flush();
        }
    }

    static ObjectNode object(String kind) {
        return JsonNodeFactory.instance.objectNode().put("kind", kind);
    }

    static ObjectNode object(PastEvent event) {
        ReplayedInput call = event.call();
        ObjectNode object = object(event.kind().name().toLowerCase(Locale.ROOT))
                .put("sequence", event.sequence())
                .put("time", time(event))
                .put("version", event.version())
                .put("caller", call == null ? "" : call.caller())
                .put("call", event.description());
        if (call != null) {
            object.put("clientId", Long.toString(call.clientId()));
            new OutputJson(event.build().textFormat()).putRequest(object, call.bytes());
        }
        return object;
    }

    /** Returns the line of text that introduces an event. */
    static String heading(PastEvent event) {
        return event.sequence() + "  " + time(event) + "  " + sender(event.call()) + "  " + event.description();
    }

    private static String time(PastEvent event) {
        return Instant.EPOCH.plusNanos(event.timestampNanos()).toString();
    }

    private static String sender(@Nullable ReplayedInput call) {
        if (call == null) {
            return "-";
        }
        return call.caller().isEmpty() ? "client " + call.clientId() : call.caller();
    }
}
