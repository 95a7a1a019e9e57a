package io.dsfm.demo.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.bench.InputFlow;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.Reply;
import io.dsfm.sample.matching.harness.Engine;
import io.dsfm.sample.matching.tree.TreeProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RepeatedFlowTest {

    @Test
    void everyPassHasTheSameRepliesEvenIfTheFileLeavesManyOrdersOpen(@TempDir Path directory) throws IOException {
        List<String> bids = IntStream.rangeClosed(1, Limits.MAX_LISTED_ORDERS + 1)
                .mapToObj(orderId -> "34200.1,1," + orderId + ",10,5850000,1")
                .toList();
        RepeatedFlow repeated = RepeatedFlow.read(Files.write(directory.resolve("message.csv"), bids));
        InputFlow flow = repeated.start();
        Engine engine = new Engine(new TreeProvider().create());
        int length = repeated.pass().size();

        List<Reply> replies = Stream.generate(
                        () -> engine.execute(1, flow.next()).reply())
                .limit(1 + 2L * length)
                .toList();

        assertThat(replies).allMatch(Reply::isAccepted);
        assertThat(replies.subList(1 + length, replies.size())).isEqualTo(replies.subList(1, 1 + length));
    }
}
