package io.dsfm.ratis.node.preflight;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.Idle;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.support.thread.Processors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks that the process has enough cores for busy-polling threads: one for each, plus some for the other threads. */
public final class ProcessorCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ProcessorCheck.class);
    /** Reserved for Ratis's threads, which write and replicate the log. */
    private static final int FOR_OTHERS = 2;

    private ProcessorCheck() {}

    /** Fails if {@code threads.idle} is {@code spin} and there are too few cores. */
    public static void check(NodeConfig config) throws ConfigException {
        check(config, Runtime.getRuntime().availableProcessors());
    }

    /** Like {@link #check(NodeConfig)}, for a node that has only these cores. */
    public static void check(NodeConfig config, int processors) throws ConfigException {
        int needed = needed(config);
        if (config.threads().idle() == Idle.SPIN && processors < needed) {
            throw new ConfigException(new Problem(
                    "node " + config.node() + " of group " + config.group(),
                    "threads.idle",
                    "found 'spin', but the node has only " + count(processors),
                    "park or yield, or at least " + count(needed)));
        }
    }

    /** Warns if {@code threads.idle} is {@code yield} and there are too few cores. */
    public static void warn(NodeConfig config) {
        String text = describe(config, Runtime.getRuntime().availableProcessors());
        if (!text.isEmpty()) {
            LOG.warn("{}: node={}, group={}", text, config.node(), config.group());
        }
    }

    /** The warning, or empty if there is none. */
    public static String describe(NodeConfig config, int processors) {
        int needed = needed(config);
        return config.threads().idle() == Idle.YIELD && processors < needed
                ? "'threads.idle' is yield, so polling threads compete with others for CPU: the node has "
                        + count(processors) + " and needs " + needed
                : "";
    }

    /** The minimum number of cores, taking into account that a larger machine gets more event loops. */
    private static int needed(NodeConfig config) {
        int processors = config.fullInstances().size() + FOR_OTHERS;
        while (processors < config.fullInstances().size() + FOR_OTHERS + Processors.eventLoops(processors)) {
            processors++;
        }
        return processors;
    }

    private static String count(int processors) {
        return processors + (processors == 1 ? " core" : " cores");
    }
}
