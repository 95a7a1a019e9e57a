package io.dsfm.ratis.application.host;

import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.support.memory.HostMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JVM options of a staggered instance. Identical instances allocate the same objects, and so would collect them at the same time.
 *
 * @param number the instance's place among the node's staggered instances, from 1
 */
record Stagger(int number, int count) {

    private static final Logger LOG = LoggerFactory.getLogger(Stagger.class);

    private static final Pattern OPTION = Pattern.compile(Pattern.quote(ProcessOptions.STAGGER) + "([1-8])/([2-8])");
    private static final Pattern HEAP_SIZE = Pattern.compile("-Xmx.*|-XX:Max(HeapSize|RAM\\w*)=.*");
    private static final Pattern GENERATION_SIZE = Pattern.compile("-Xmn|-XX:(Max)?NewSize=");
    private static final Pattern COLLECTOR = Pattern.compile("-XX:\\+Use[A-Za-z0-9]+GC");

    /**
     * By number, the heap's size as a multiple of the young generation's. That also gives each old generation another size. No two
     * have a common factor, and the first two are close to the golden ratio, so their collections rarely fall together.
     */
    private static final List<Integer> HEAP_PER_YOUNG = List.of(13, 21, 17, 29, 11, 19, 23, 31);

    /** The share of the memory that the instances' heaps get at most. The node and the page cache need the rest. */
    private static final double HEAPS_SHARE = 0.6;

    /** What a node without instances of its own needs at most, unless it is overloaded. */
    private static final long NODE_HEAP_BYTES = 256L << 20;

    private static final long HEAP_BYTES_MIN = 64L << 20;

    /** Whether the instance is staggered, and so may have left the node's JVM only for that. Another JDK may reject the node's options. */
    static boolean inherits(ProcessOptions process) {
        return process.java() == null && process.options().stream().anyMatch(OPTION.asMatchPredicate());
    }

    /** Returns the options to put before the given ones; none unless those mark the instance as staggered. */
    static List<String> flags(List<String> given) {
        return given.stream()
                .map(OPTION::matcher)
                .filter(Matcher::matches)
                .map(found -> new Stagger(Integer.parseInt(found.group(1)), Integer.parseInt(found.group(2))))
                .findFirst()
                .map(stagger -> stagger.flags(
                        given,
                        Runtime.getRuntime().availableProcessors(),
                        Runtime.getRuntime().maxMemory(),
                        HostMemory.limitBytes()))
                .orElse(List.of());
    }

    List<String> flags(List<String> given, int cores, long nodeHeapBytes, long memoryBytes) {
        List<String> flags = new ArrayList<>();
        flags.add("-XX:NewRatio=" + (HEAP_PER_YOUNG.get(number - 1) - 1));
        flags.add("-XX:ParallelGCThreads="
                + Math.max(1, (cores - 1) / count)); // leaves cores for the others and the node
        flags.add("-XX:+ExplicitGCInvokesConcurrent"); // all heaps get full together, and the HeapGauge then collects
        if (isInEnvironment(GENERATION_SIZE)) {
            LOG.warn("stagger has no effect, because a variable such as JAVA_TOOL_OPTIONS sizes the young generation");
        }
        // A JVM does not start with two collectors.
        if (given.stream().noneMatch(COLLECTOR.asMatchPredicate()) && !isInEnvironment(COLLECTOR)) {
            flags.add("-XX:+UseG1GC"); // as for a node. In a small container, the JVM would choose Serial
        }
        if (given.stream().noneMatch(HEAP_SIZE.asMatchPredicate())) {
            flags.add("-Xmx" + (heapBytes(nodeHeapBytes, memoryBytes) >> 20) + "m");
        }
        return flags;
    }

    private static boolean isInEnvironment(Pattern option) {
        return InheritedOptions.environment()
                .anyMatch(value -> option.matcher(value).find());
    }

    /** The node's heap was sized for the state, so each instance gets as much if there is room. */
    private long heapBytes(long nodeHeapBytes, long memoryBytes) {
        long freeBytes = memoryBytes - NODE_HEAP_BYTES - (count + 1) * HostMemory.OFF_HEAP_BYTES;
        long roomBytes = Math.max(HEAP_BYTES_MIN, Math.min(freeBytes, (long) (memoryBytes * HEAPS_SHARE)) / count);
        if (roomBytes >= nodeHeapBytes) {
            return nodeHeapBytes;
        }
        LOG.warn(
                "a staggered instance gets a smaller heap than the node, for lack of memory: mebibytes={}, nodeMebibytes={};"
                        + " add memory, or set -Xmx in process.options",
                roomBytes >> 20,
                nodeHeapBytes >> 20);
        return roomBytes;
    }
}
