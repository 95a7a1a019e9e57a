package io.dsfm.ratis.cli.call;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.OutputException;
import io.dsfm.ratis.cli.connect.Formats;
import io.dsfm.ratis.cli.connect.GroupAnswers;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.cli.load.FileLoad;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.EncodedText;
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
            "With --file, TEXT is a method, which is called once per row. The same command resumes an interrupted load."
        })
public final class SubmitCommand extends GroupCommand {

    private static final String STANDARD_INPUT = "-";

    @Mixin
    private TextOptions text;

    @ArgGroup(exclusive = false, heading = "Loading a file:%n")
    private @Nullable FileLoad load;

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
        options(id, group.deadline()); // validates the options before connecting
        if (load != null) {
            if (clientId != null) {
                throw usageError("--client-id cannot be used with --file, because a load keeps its own id");
            }
            return load.run(this, String.join(" ", words), window, text.json()).code();
        }
        try (Formats formats = text.formats(group)) {
            return submit(id, formats, new ResultText(formats, text.json()));
        }
    }

    private int submit(long id, Formats formats, ResultText resultText) throws Exception {
        boolean lines = words.equals(List.of(STANDARD_INPUT));
        byte[] input = lines ? new byte[0] : parseRequest(words, formats, TextFormat::parseInput);

        try (GroupClient client = GroupClient.connect(options(id, group.left()))) {
            GroupAnswers.await(client.ready(), group, "no leader opened a session");
            boolean hasNewVersion = formats.refresh();
            if (lines) {
                return submitLines(client, formats, resultText).code();
            }
            if (hasNewVersion) {
                input = parseRequest(words, formats, TextFormat::parseInput);
            }
            Result result = GroupAnswers.await(client.submit(input, group.left()), group, "the input got no result");
            printResult(resultText.line(result), result.sequence());
            return ExitCode.OK.code();
        }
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

    private ClientOptions options(long id, Duration deadline) throws Exception {
        try {
            return group.clientOptions(id, window, deadline);
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()), e);
        }
    }

    private ExitCode submitLines(GroupClient client, Formats formats, ResultText resultText) throws Exception {
        // Not closed, because this command does not own standard input.
        BufferedReader reader = EncodedText.reader(program().input(), localeCharset());
        ResultPrinter printer = new ResultPrinter(out(), resultText);
        for (String line = reader.readLine(); line != null && !printer.isBroken(); line = reader.readLine()) {
            if (!line.isBlank()) {
                printer.add(submitLine(client, formats, line));
            }
        }
        return printer.finish();
    }

    /** The locale's charset, or UTF-8 if that is ASCII, as it often is for services. */
    private static Charset localeCharset() {
        Charset charset = Charset.defaultCharset();
        return charset.equals(StandardCharsets.US_ASCII) ? StandardCharsets.UTF_8 : charset;
    }

    private CompletableFuture<Result> submitLine(GroupClient client, Formats formats, String line) {
        try {
            EncodedText.requireWhole(line);
            return client.submit(formats.parse(format -> format.parseInput(line)), group.deadline());
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
