package io.dsfm.ratis.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The benchmark itself fails if a transfer is rejected, a call stays pending, or the total changes. */
@Tag("slow")
@Tag("extended")
@Timeout(400)
class ShardCostTest {

    @Test
    void reportsEveryLoadAndTheIdleProcesses(@TempDir Path scratch) {
        System.setProperty("dsfm.bench.scratch", scratch.toString());
        System.setProperty("dsfm.bench.output", scratch.toString());
        StringWriter output = new StringWriter();
        String options = "--shards 2 --nodes 1 --accounts 1000 --rate 50 --warm-up 1 --rounds 1 --seconds 1 --idle 1";

        int exitCode =
                new CommandLine(new ShardCost()).setOut(new PrintWriter(output)).execute(options.split(" "));

        assertEquals(0, exitCode, output::toString);
        for (String row :
                List.of("unsharded, within", "2 shards, within", "2 shards, across", "unsharded", "2 shards")) {
            assertTrue(
                    Pattern.compile("(?m)^" + row + " +\\d+(\\.\\d+)? ")
                            .matcher(output.toString())
                            .find(),
                    () -> "no row '" + row + "' in:\n" + output);
        }
    }
}
