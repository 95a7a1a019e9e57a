package io.dsfm.service.meter;

import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.BaseStream;
import java.util.stream.Collector;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Counts a stream's elements as they pass, because its loop is inside the JDK and may never call the application. */
public final class MeteredStreams {

    private MeteredStreams() {}

    /** Counts elements, and any memory that keeps them. A filter hides their number, so the JDK allocates nothing ahead. */
    public static Object counted(Object stream, int keptBytes) {
        if (stream instanceof IntStream ints) {
            return ints.filter(element -> pass(keptBytes));
        } else if (stream instanceof LongStream longs) {
            return longs.filter(element -> pass(keptBytes));
        } else if (stream instanceof DoubleStream doubles) {
            return doubles.filter(element -> pass(keptBytes));
        }
        return ((Stream<?>) stream).filter(value -> pass(keptBytes == 0 ? 0 : Costs.ELEMENT_BYTES + Sizes.kept(value)));
    }

    /** Keeps a call on its thread. That thread's share of a parallel stream would differ between nodes. */
    public static Object sequential(Object stream) {
        return Meter.current() == null ? stream : ((BaseStream<?, ?>) stream).sequential();
    }

    /** Counts the elements that make a collector's container grow. */
    public static <T, A, R> Object collecting(Collector<T, A, R> collector) {
        BiConsumer<A, T> accumulator = collector.accumulator();
        BiConsumer<A, T> counting = (container, element) -> {
            long before = Sizes.own(container);
            accumulator.accept(container, element);
            long grown = Sizes.own(container) - before;
            pass(grown <= 0 ? 0 : grown + Costs.ELEMENT_BYTES + (container instanceof Map ? 0 : Sizes.kept(element)));
        };
        Collector.Characteristics[] traits = collector.characteristics().toArray(Collector.Characteristics[]::new);
        return Collector.of(collector.supplier(), counting, collector.combiner(), collector.finisher(), traits);
    }

    private static boolean pass(long keptBytes) {
        Meter meter = Meter.current();
        Meter.step(meter, Costs.CALL_STEPS);
        Meter.allocate(meter, keptBytes);
        return true;
    }
}
