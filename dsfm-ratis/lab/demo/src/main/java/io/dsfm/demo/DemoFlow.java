package io.dsfm.demo;

import io.dsfm.demo.fault.FaultSchedule;
import io.dsfm.demo.lobster.LobsterFlow;
import io.dsfm.sample.matching.flow.GeneratedFlow;
import io.dsfm.sample.matching.flow.OrderFlow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The orders of a run.
 *
 * @param name a description for the report
 * @param count the number of commands
 */
record DemoFlow(String name, long count, Opener opener) {

    private static final int SYMBOL_ID = 1;
    private static final String SYMBOL_NAME = "LOBSTER";

    @FunctionalInterface
    interface Opener {
        /** Opens the flow at its first command. */
        OpenFlow open() throws IOException;
    }

    /** An open flow, cut off after a maximum number of commands. */
    static final class OpenFlow implements OrderFlow, AutoCloseable {

        private final OrderFlow source;
        private long left;

        OpenFlow(OrderFlow source, long limit) {
            this.source = source;
            this.left = limit;
        }

        @Override
        public byte @Nullable [] next() {
            if (left <= 0) {
                return null;
            }
            left--;
            return source.next();
        }

        @Override
        public void close() throws IOException {
            if (source instanceof LobsterFlow file) {
                file.close();
            }
        }
    }

    /**
     * Returns the flow that the options select. A file is read once here, to count its commands and to validate it.
     *
     * @throws IllegalArgumentException if the file cannot be read; the message names the line and the problem
     */
    static DemoFlow of(DemoOptions options) {
        long limit = options.orders() == null ? Long.MAX_VALUE : options.orders();
        Path file = options.flow();
        if (file == null) {
            long orders = options.count();
            Integer resting = options.resting();
            String name = "generated flow, seed " + options.seed();
            return resting == null
                    ? new DemoFlow(name, orders, () -> new OpenFlow(new GeneratedFlow(options.seed(), orders), orders))
                    : new DemoFlow(
                            name + ", " + resting + " orders placed first",
                            orders,
                            () -> new OpenFlow(GeneratedFlow.ofFullBooks(options.seed(), orders, resting), orders));
        }
        Opener opener = () -> new OpenFlow(LobsterFlow.open(file, SYMBOL_ID, SYMBOL_NAME), limit);
        return new DemoFlow(String.valueOf(file.getFileName()), count(file, opener), opener);
    }

    /**
     * Returns a generated flow that has at least {@code orders} commands and continues until {@code isOver} is true.
     */
    static DemoFlow until(BooleanSupplier isOver, long seed, long orders) {
        return new DemoFlow("generated flow, seed " + seed, orders, () -> {
            OrderFlow source = new GeneratedFlow(seed, Long.MAX_VALUE);
            AtomicLong requested = new AtomicLong();
            OrderFlow untilOver = () -> {
                boolean hasEnough = requested.getAndIncrement() >= orders;
                return hasEnough && isOver.getAsBoolean() ? null : source.next();
            };
            return new OpenFlow(untilOver, Long.MAX_VALUE);
        });
    }

    /** Spreads faults evenly over this flow; throws {@link IllegalArgumentException} if it is too short for them. */
    FaultSchedule schedule(int faults) {
        return new FaultSchedule(count, faults);
    }

    OpenFlow open() throws IOException {
        return opener.open();
    }

    private static long count(Path file, Opener opener) {
        try (OpenFlow flow = opener.open()) {
            long count = 0;
            while (flow.next() != null) {
                count++;
            }
            return count;
        } catch (IOException | UncheckedIOException e) {
            throw LobsterFlow.invalidOption(file, e);
        }
    }
}
