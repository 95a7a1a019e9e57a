package io.dsfm.ratis.node.monitoring;

import io.dsfm.ratis.application.version.OutputText;
import io.dsfm.ratis.core.race.Divergence;
import io.dsfm.ratis.node.instance.RecentCalls;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.proto.Status;
import io.dsfm.statemachine.TextFormat;
import org.jspecify.annotations.Nullable;

/**
 * Describes the input at which instances last diverged, and their outputs, in the application's text format.
 *
 * <p>Threading: any thread. The input is read from the log on demand, once per divergence.
 */
final class DivergenceText {

    private final Execution execution;
    private final LoggedInputs inputs;
    private volatile @Nullable Found found;

    private record Found(Divergence divergence, String input, String outputs) {}

    DivergenceText(Execution execution, LoggedInputs inputs) {
        this.execution = execution;
        this.inputs = inputs;
    }

    /** Sets the input and the outputs, as far as they are known. */
    void describe(Status.Builder status) {
        Divergence divergence = execution.alarm().last();
        if (divergence == null) {
            return;
        }
        Found known = found;
        if (known == null || !known.divergence().equals(divergence)) {
            TextFormat format = OutputText.format(execution.instances().get(0).provider());
            known = new Found(
                    divergence,
                    inputs.text(divergence.index(), divergence.clientId(), divergence.number(), format),
                    outputs(divergence.outputs(), format));
            found = known;
        }
        status.setLastDivergenceInput(known.input()).setLastDivergenceOutputs(known.outputs());
    }

    private String outputs(Divergence.@Nullable Outputs outputs, TextFormat format) {
        return outputs == null
                ? ""
                : "first=" + output(outputs.first(), format) + ", other=" + output(outputs.other(), format);
    }

    private String output(byte[] output, TextFormat format) {
        return OutputText.output(output, RecentCalls.find(execution.instances(), output), format);
    }
}
