package io.dsfm.maelstrom.node;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.workload.Request;
import io.dsfm.maelstrom.workload.RequestException;
import io.dsfm.maelstrom.workload.WorkloadRouter;
import io.dsfm.maelstrom.workload.hash.HashProvider;
import io.dsfm.maelstrom.workload.tree.TreeProvider;
import io.dsfm.statemachine.StateMachineProvider;
import java.time.Duration;
import java.util.List;

/**
 * DSFM's own test application, which serves every workload.
 *
 * @param workload the workload's name; empty to infer it from the requests
 * @param layer {@code DSFM_LAYER}: {@code spi} (default), or {@code service}, which has one variant and one workload
 * @param layout {@code DSFM_VARIANTS}: {@code alternate} (default) between the two variants from node to node, run
 *     {@code both} on each node, or run only {@code tree} or {@code hash}
 * @param snapshotDelay {@code DSFM_SNAPSHOT_DELAY_MS}: see {@link SlowSnapshots}; 0 (default) to 60,000
 */
record BundledStore(String workload, Layer layer, String layout, Duration snapshotDelay, VariantFault fault)
        implements Application {

    @Override
    public List<StateMachineProvider> variants(int position) {
        List<String> names = variantNames(position);
        String faulty = position == 0 ? names.get(0) : "";
        return layer.providers().stream()
                .filter(provider -> names.contains(provider.variant()))
                .map(provider -> fault.applyTo(provider, provider.variant().equals(faulty)))
                .<StateMachineProvider>map(
                        provider -> snapshotDelay.isZero() ? provider : new SlowSnapshots(provider, snapshotDelay))
                .toList();
    }

    private List<String> variantNames(int position) {
        return switch (layout) {
            case "alternate" -> List.of(position % 2 == 0 ? TreeProvider.VARIANT : HashProvider.VARIANT);
            case "both" -> List.of(TreeProvider.VARIANT, HashProvider.VARIANT);
            default -> List.of(layout);
        };
    }

    @Override
    public Translator newTranslator() {
        return new StepTranslator(new WorkloadRouter(workload), layer);
    }

    @Override
    public boolean mayBeRejection(byte[] reply) {
        return layer.isRejection(reply);
    }

    private record StepTranslator(WorkloadRouter router, Layer layer) implements Translator {

        @Override
        public Work translate(String type, ObjectNode body) throws RequestException {
            Request request = router.parse(type, body);
            if (request instanceof Request.Update update) {
                return new Update(layer.encode(update.steps()), decoding(update.answer()));
            }
            if (request instanceof Request.Attempt attempt) {
                return new Attempt(layer.encode(attempt.steps()), decoding(attempt.answer()), attempt.fallback());
            }
            if (request instanceof Request.Read read) {
                return new Read(layer.encode(read.steps()), decoding(read.answer()));
            }
            return new Local(((Request.Local) request).reply());
        }

        private Answer decoding(Request.Answer answer) {
            return result -> answer.reply(layer.decode(result));
        }

        @Override
        public String workload() {
            return router.known().orElse("");
        }
    }
}
