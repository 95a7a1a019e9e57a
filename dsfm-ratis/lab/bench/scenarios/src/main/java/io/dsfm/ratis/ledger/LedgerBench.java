package io.dsfm.ratis.ledger;

import io.dsfm.ratis.scenario.ScenarioCommand;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The program behind {@code run.sh}. */
@Command(
        name = "run.sh",
        description = "Measures a ledger on the service library.",
        subcommands = {
            Throughput.class,
            ScanDelay.class,
            LargeRestart.class,
            PostgresComparison.class,
            KeyRetention.class,
            ShardCost.class
        },
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        scope = CommandLine.ScopeType.INHERIT)
public final class LedgerBench {

    enum EngineName {
        HEAP,
        DISK;

        String variant() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private LedgerBench() {}

    public static void main(String[] arguments) {
        ScenarioCommand.execute(new LedgerBench(), arguments);
    }
}
