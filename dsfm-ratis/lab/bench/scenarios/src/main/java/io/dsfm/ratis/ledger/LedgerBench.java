package io.dsfm.ratis.ledger;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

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

    /** A subcommand whose numeric options must be positive. */
    abstract static class Benchmark implements Callable<Integer> {
        @Spec
        CommandSpec spec;

        PrintWriter out() {
            return spec.commandLine().getOut();
        }

        /** Returns the exit code. */
        abstract int run() throws Exception;

        @Override
        public final Integer call() throws Exception {
            for (OptionSpec option : spec.options()) {
                Object value = option.getValue();
                for (Object each : value instanceof List<?> list ? list : Collections.singleton(value)) {
                    if (each instanceof Integer number && number <= 0) {
                        throw new ParameterException(
                                spec.commandLine(), option.longestName() + " is " + number + "; accepted: 1 or more");
                    }
                }
            }
            return run();
        }
    }

    private LedgerBench() {}

    /** An empty directory, which {@code run.sh} creates and deletes. */
    static Path scratchDirectory() {
        return Path.of(System.getProperty("dsfm.bench.scratch"));
    }

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new LedgerBench())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }
}
