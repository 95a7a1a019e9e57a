package io.dsfm.ratis.cli.data;

import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.stored.impact.Impact;
import io.dsfm.ratis.stored.past.PastProgress;
import io.dsfm.ratis.stored.past.PastRange;
import io.dsfm.ratis.stored.past.PastSource;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "impact",
        description = {
            "Lists the replies and rows that a fixed build would have made different.",
            "Executes the inputs in an archive, a backup or a data directory with both builds, and separates direct differences from their consequences. Callers might have sent other inputs after different replies."
        })
public final class ImpactCommand extends PastCommand {

    @Option(names = "--with", paramLabel = "JAR", required = true, description = "The fixed build.")
    private Path jar;

    @Override
    String answer(PastSource stored, PastRange range, PastProgress progress)
            throws IOException, ConfigException, DamagedDataException {
        try (ImpactReport report = new ImpactReport(json)) {
            Impact.Summary summary = new Impact(stored, range, this::openFixedBuild, progress, report).run();
            report.print(lines, summary.firstSequence(), summary.lastSequence(), summary.isService());
            String outputs = "different outputs=" + summary.differentOutputs();
            String counts = summary.isService()
                    ? outputs + ", different rows=" + report.rowCount()
                    : "the application has no tables to compare; " + outputs;
            return counts + ", through " + summary.position();
        } catch (NoClassDefFoundError e) {
            throw usageError("a jar lacks the class " + e.getMessage() + "; use one that includes its libraries");
        }
    }

    private StateMachineProvider openFixedBuild(String application) {
        try {
            return VariantJar.open(jar, application, source.variant);
        } catch (IOException e) {
            throw usageError("--with: " + e.getMessage(), e);
        }
    }
}
