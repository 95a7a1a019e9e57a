package io.dsfm.ratis.cli.call;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.OutputException;
import io.dsfm.ratis.cli.connect.Formats;
import io.dsfm.ratis.cli.connect.GroupAnswers;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.load.FileLoad;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.EncodedText;
import io.dsfm.ratis.loader.InputFile;
import io.dsfm.statemachine.TextFormat;
import java.io.BufferedReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "submit",
        description = {
            "Submits an input and prints its result. The input is executed exactly once.",
            "The output line holds the sequence, the reply and the events, separated by tabs. With '-', each line of standard input is one input. Inputs are pipelined, and results are printed in input order.",
            "With --file, TEXT is a method, which is called once per row. The same command resumes an interrupted load.",
            "With --shards, each input goes to the shard that owns its key."
        })
public final class SubmitCommand extends GroupCommand {

    private static final String STANDARD_INPUT = "-";
    private static final String NO_SESSION = "no leader opened a session";

    /** Submits an input, and adds its result to the printer. */
    private interface Sender {
        void send(byte[] input, ResultPrinter printer) throws Exception;
    }

    @Mixin
    private TextOptions text;

    @ArgGroup(exclusive = false, heading = "Loading a file:%n")
    private @Nullable InputFile load;

    @Option(
            names = "--client-id",
            paramLabel = "N",
            description = "The client id: a positive number that no running client uses (default: random).")
    private @Nullable Long clientId;

    @Option(
            names = "--window",
            paramLabel = "N",
            defaultValue = "1024",
            description = "The maximum inputs in flight, 1 to 65536 (default: ${DEFAULT-VALUE}).")
    private int window;

    @Parameters(
            arity = "1..*",
            paramLabel = "TEXT",
            description =
                    "The input in the application's text format, or '-' to read lines from standard input. Words are joined by spaces; put '--' before words that start with a hyphen.")
    private List<String> words;

    @Override
    public Integer call() throws Exception {
        long id = clientId == null ? ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE) : clientId;
        GroupOptions first = group.coversAllShards() ? group.shards().get(0) : group;
        options(first, id, group.deadline()); // validates the options before connecting
        if (load != null) {
            if (clientId != null) {
                throw usageError("--client-id cannot be used with --file, because a load keeps its own id");
            }
            return new FileLoad(load)
                    .run(this, String.join(" ", words), window, text.json())
                    .code();
        }
        return (group.coversAllShards() ? submitToShards(id) : submitToGroup(id)).code();
    }

    private boolean readsLines() {
        return words.equals(List.of(STANDARD_INPUT));
    }

    private ExitCode submitToGroup(long id) throws Exception {
        try (Formats formats = text.formats(group)) {
            byte[] input = readsLines() ? new byte[0] : parseRequest(words, formats, TextFormat::parseInput);
            try (GroupClient client = GroupClient.connect(options(group, id, group.left()))) {
                GroupAnswers.await(client.ready(), group, NO_SESSION);
                boolean hasNewVersion = formats.refresh();
                if (readsLines()) {
                    return submitLines(formats, (next, printer) -> printer.add(client.submit(next, group.deadline())));
                }
                if (hasNewVersion) {
                    input = parseRequest(words, formats, TextFormat::parseInput);
                }
                return submitOne(group, client, formats, input);
            }
        }
    }

    private ExitCode submitToShards(long id) throws Exception {
        try (ShardRouting routing = new ShardRouting(group, text, id, window)) {
            Formats formats = routing.formats(routing.any());
            if (readsLines()) {
                return submitLines(formats, (next, printer) -> route(routing, next, printer));
            }
            GroupOptions owner = routing.ownerOf(parseRequest(routing.any(), words, formats, TextFormat::parseInput));
            GroupClient client = routing.client().shard(owner.shardName());
            GroupAnswers.await(client.ready(), owner, owner.shardName() + ": " + NO_SESSION);
            Formats own = routing.formats(owner); // it may run another version
            return submitOne(owner, client, own, parseRequest(owner, words, own, TextFormat::parseInput));
        }
    }

    /** A line without an owner fails alone, like one that cannot be parsed. */
    private void route(ShardRouting routing, byte[] input, ResultPrinter printer) throws Exception {
        try {
            GroupOptions owner = routing.ownerOf(input);
            printer.add(
                    routing.client().submit(input), () -> new ResultText(routing.resultFormats(owner), text.json()));
        } catch (CommandException | GroupClientException e) {
            printer.add(CompletableFuture.failedFuture(e));
        }
    }

    private ExitCode submitOne(GroupOptions target, GroupClient client, Formats formats, byte[] input)
            throws Exception {
        Result result = GroupAnswers.await(client.submit(input, target.left()), target, "the input got no result");
        printResult(new ResultText(formats, text.json()).line(result), result.sequence());
        return ExitCode.OK;
    }

    private void printResult(String line, long sequence) throws CommandException {
        try {
            print(line);
        } catch (OutputException e) {
            if (e.isBrokenPipe()) {
                throw e;
            }
            throw CommandException.failed(e.getMessage() + "; the input was still executed: sequence=" + sequence, e);
        }
    }

    private ClientOptions options(GroupOptions target, long id, Duration deadline) throws Exception {
        try {
            return target.clientOptions(id, window, deadline);
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()), e);
        }
    }

    private ExitCode submitLines(Formats formats, Sender sender) throws Exception {
        // Not closed, because this command does not own standard input.
        BufferedReader reader = EncodedText.reader(program().input(), localeCharset());
        ResultPrinter printer = new ResultPrinter(out(), new ResultText(formats, text.json()));
        for (String line = reader.readLine(); line != null && !printer.isBroken(); line = reader.readLine()) {
            if (!line.isBlank()) {
                submitLine(formats, line, sender, printer);
            }
        }
        return printer.finish();
    }

    /** The locale's charset, or UTF-8 if that is ASCII, as it often is for services. */
    private static Charset localeCharset() {
        Charset charset = Charset.defaultCharset();
        return charset.equals(StandardCharsets.US_ASCII) ? StandardCharsets.UTF_8 : charset;
    }

    private static void submitLine(Formats formats, String line, Sender sender, ResultPrinter printer)
            throws Exception {
        try {
            EncodedText.requireWhole(line);
            sender.send(formats.parse(format -> format.parseInput(line)), printer);
        } catch (IllegalArgumentException e) {
            printer.add(CompletableFuture.failedFuture(e));
        }
    }
}
