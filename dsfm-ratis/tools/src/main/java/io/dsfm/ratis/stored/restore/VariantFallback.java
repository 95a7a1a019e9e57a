package io.dsfm.ratis.stored.restore;

import io.dsfm.statemachine.StateMachineProvider;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a restore or a replay without the variants whose snapshot code fails, so that one faulty variant does not stop it. */
public final class VariantFallback {
    private static final Logger LOG = LoggerFactory.getLogger(VariantFallback.class);

    private VariantFallback() {}

    /** Starts from the beginning of the stored data, and uses the first suitable build. */
    public interface Attempt<T, E extends Exception> {
        T run(List<StateMachineProvider> builds) throws E, RestoreException;
    }

    /** Returns the first attempt that succeeds. If no variant is left, it throws the first variant's failure. */
    public static <T, E extends Exception> T run(List<StateMachineProvider> builds, Attempt<T, E> attempt)
            throws E, RestoreException {
        try {
            return attempt.run(builds);
        } catch (RestoreException failure) {
            StateMachineProvider faulty = failure.faultyBuild();
            if (faulty == null) {
                throw failure;
            }
            List<StateMachineProvider> ofApplication = builds.stream()
                    .filter(each -> each.application().equals(faulty.application()))
                    .toList();
            List<StateMachineProvider> others = ofApplication.stream()
                    .filter(each -> !each.variant().equals(faulty.variant()))
                    .toList();
            if (others.isEmpty() || others.size() == ofApplication.size()) {
                throw failure;
            }
            LOG.warn("trying another variant: {}", failure.getMessage());
            try {
                return run(others, attempt);
            } catch (Exception | LinkageError next) { // that variant may not even run in this process
                LOG.warn("no other variant succeeds: {}", next.getMessage());
                throw failure;
            }
        }
    }
}
