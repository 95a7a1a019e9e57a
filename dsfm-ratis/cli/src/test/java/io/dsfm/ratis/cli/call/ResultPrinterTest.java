package io.dsfm.ratis.cli.call;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.FullDisk;
import io.dsfm.ratis.cli.common.StandardOutput;
import io.dsfm.ratis.client.Result;
import io.dsfm.statemachine.TextFormat;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ResultPrinterTest {

    private final StringWriter out = new StringWriter();
    private final ResultPrinter printer =
            new ResultPrinter(new PrintWriter(out), new ResultText(TextFormat.HEXADECIMAL, false));

    @Test
    void printsInTheOrderOfTheInputsWhateverIsAnsweredFirst() throws Exception {
        CompletableFuture<Result> first = new CompletableFuture<>();
        CompletableFuture<Result> second = new CompletableFuture<>();
        printer.add(first);
        printer.add(second);

        second.complete(result(8, new Result.Event(3, new byte[] {(byte) 0xff})));
        first.complete(result(7));

        assertThat(printer.finish()).isEqualTo(ExitCode.OK);
        assertThat(out.toString().lines()).containsExactly("7\t0102", "8\t0102\t3 ff");
    }

    @Test
    void aFailedInputHasItsLineAndTheWorstFailureDecides() throws Exception {
        printer.add(CompletableFuture.failedFuture(new IllegalArgumentException("not hexadecimal:\n'x'")));
        printer.add(CompletableFuture.completedFuture(result(1)));

        assertThat(printer.finish()).isEqualTo(ExitCode.FAILED);
        assertThat(out.toString().lines()).containsExactly("error\tnot hexadecimal:; 'x'", "1\t0102");
    }

    @Test
    void tellsHowManyResultsAreMissingWhereTheOutputIsFull() {
        ResultPrinter full = new ResultPrinter(
                new PrintWriter(new StandardOutput(new FullDisk(), false), true, UTF_8),
                new ResultText(TextFormat.HEXADECIMAL, false));
        CompletableFuture<Result> last = new CompletableFuture<>();
        full.add(CompletableFuture.completedFuture(result(1)));
        full.add(CompletableFuture.failedFuture(new IllegalArgumentException("no input")));
        full.add(last);
        last.complete(result(2));

        assertThatThrownBy(full::finish)
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("No space left on device")
                .hasMessageContaining("unprinted results=3");
        assertThat(full.isBroken()).isTrue();
    }

    @Test
    void whoHasReadEnoughKeepsNoInputFromBeingSubmitted() throws Exception {
        ResultPrinter unread = new ResultPrinter(
                new PrintWriter(new StandardOutput(new FullDisk(), true), true, UTF_8),
                new ResultText(TextFormat.HEXADECIMAL, false));
        unread.add(CompletableFuture.completedFuture(result(1)));
        unread.add(CompletableFuture.failedFuture(new IllegalArgumentException("no input")));

        assertThat(unread.finish()).isEqualTo(ExitCode.FAILED);
        assertThat(unread.isBroken()).isFalse();
    }

    @Test
    void aTextFormatThatThrowsCostsOneLine() throws Exception {
        TextFormat broken = new TextFormat() {
            @Override
            public String formatReply(ByteBuffer reply) {
                throw new IllegalStateException("no such reply");
            }
        };
        ResultPrinter printing = new ResultPrinter(new PrintWriter(out), new ResultText(broken, false));
        printing.add(CompletableFuture.completedFuture(result(1)));
        printing.add(CompletableFuture.completedFuture(result(2)));

        assertThat(printing.finish()).isEqualTo(ExitCode.INTERNAL);
        assertThat(out.toString().lines()).hasSize(2).allMatch(line -> line.contains("no such reply"));
    }

    @Test
    void writesTextAndBytesAsJson() {
        ResultText text = new ResultText(TextFormat.HEXADECIMAL, true);

        assertThat(text.line(result(7, new Result.Event(3, new byte[] {5}))))
                .isEqualTo(
                        "{\"requestNumber\":1,\"index\":2,\"sequence\":7,\"timestampNanos\":4,\"reply\":\"0102\","
                                + "\"replyHex\":\"0102\",\"events\":[{\"type\":3,\"name\":\"3\",\"text\":\"3 05\",\"hex\":\"05\"}]}");
        assertThat(text.answer(new byte[] {1})).isEqualTo("{\"answer\":\"01\",\"answerHex\":\"01\"}");
        assertThat(text.failure("a \"b\"")).isEqualTo("{\"error\":\"a \\\"b\\\"\"}");
    }

    private static Result result(long sequence, Result.Event... events) {
        return new Result(1, 2, sequence, 4, new byte[] {1, 2}, List.of(events));
    }
}
