package io.dsfm.maelstrom.node;

import io.dsfm.maelstrom.workload.WorkloadRouter;
import io.dsfm.maelstrom.workload.hash.HashProvider;
import io.dsfm.maelstrom.workload.tree.TreeProvider;
import io.dsfm.ratis.config.NodeConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The node's settings. They come from environment variables, because Maelstrom passes no per-node configuration except
 * {@code init}.
 *
 * @param application a user's if {@code DSFM_PROJECT_MAPPING} is set, and otherwise the bundled store
 * @param release {@code DSFM_RELEASE}: committed (default), covered or local
 * @param data {@code DSFM_MAELSTROM_DATA}: a persistent directory with a subdirectory per node; by default a temporary
 *     directory that is deleted at exit
 * @param isKept {@code DSFM_KEEP=true}: keep the temporary directory
 * @param electionMin {@code DSFM_ELECTION_MIN_MS}: 10 to 60,000; the default of 1,000 allows several round trips at 100
 *     ms latency
 * @param electionMax {@code DSFM_ELECTION_MAX_MS}: above the minimum, up to 120,000; default twice the minimum
 * @param answer {@code DSFM_ANSWER_MS}: the timeout of peer requests; 10 to 60,000, default 1,000
 * @param hold {@code DSFM_HOLD_MS}: how long an out-of-order message waits for its predecessors; 0 to 10,000, default
 *     150
 * @param deadline {@code DSFM_DEADLINE_MS}: the deadline of an operation, which must expire before the client's
 *     timeout; 10 to 60,000. Empty selects 750 for {@code lin-kv}, whose clients may time out after a second, and 3,500
 *     otherwise.
 * @param snapshotEntries {@code DSFM_SNAPSHOT_ENTRIES}: entries between snapshots; 100 to 1,000,000,000; the default of
 *     1,000, or 100 for a user's application, makes short runs take snapshots
 * @param segmentBytes {@code DSFM_SEGMENT_KIB}: the size of a log segment; 64 to 1,048,576, by default as in DSFM
 * @param clockOffsetMillis {@code DSFM_CLOCK_OFFSET_MILLIS}: the clock skew, at most a day; default 0
 * @param client {@code DSFM_CLIENT}: execute requests through the {@code java} client, the {@code api-port}, or
 *     {@code both} (default) in turn
 * @param hasReadPhases {@code DSFM_READ_PHASES=true}: see {@link ReadPhases}
 * @param members {@code DSFM_MEMBERS}: the members in the node's configuration, separated by commas; empty (default)
 *     for all nodes
 * @param isJoining {@code DSFM_JOIN=true}: start as {@code dsfm node --join} does
 * @param arbiter {@code DSFM_POLICY}: {@code earliest} (default) or {@code majority}; {@code DSFM_DISPUTE}: {@code halt} (default) or
 *     {@code trust-earliest}
 * @param fault the bug to inject; none by default
 */
record NodeOptions(
        Application application,
        NodeConfig.Release release,
        Optional<Path> data,
        boolean isKept,
        Duration electionMin,
        Duration electionMax,
        Duration answer,
        Duration hold,
        Optional<Duration> deadline,
        long snapshotEntries,
        int segmentBytes,
        long clockOffsetMillis,
        String client,
        boolean hasReadPhases,
        List<String> members,
        boolean isJoining,
        NodeConfig.Arbitration arbiter,
        VariantFault fault) {

    private static final long DAY_MILLIS = 86_400_000;
    private static final Duration SHORT_DEADLINE = Duration.ofMillis(750);
    private static final Duration DEADLINE = Duration.ofMillis(3_500);

    static NodeOptions of(Map<String, String> environment) {
        Reader reader = new Reader(environment);
        String mapping = reader.text("DSFM_PROJECT_MAPPING", "");
        Application application = mapping.isEmpty() ? bundledStore(reader) : userApplication(reader, mapping);
        String members = reader.text("DSFM_MEMBERS", "");
        long electionMin = reader.number("DSFM_ELECTION_MIN_MS", 1_000, 10, 60_000);
        String deadline = reader.text("DSFM_DEADLINE_MS", "");
        return new NodeOptions(
                application,
                NodeConfig.Release.parse(reader.text("DSFM_RELEASE", "committed")),
                Optional.of(reader.text("DSFM_MAELSTROM_DATA", ""))
                        .filter(text -> !text.isEmpty())
                        .map(Path::of),
                reader.flag("DSFM_KEEP"),
                Duration.ofMillis(electionMin),
                Duration.ofMillis(reader.number("DSFM_ELECTION_MAX_MS", 2 * electionMin, electionMin + 1, 120_000)),
                Duration.ofMillis(reader.number("DSFM_ANSWER_MS", 1_000, 10, 60_000)),
                Duration.ofMillis(reader.number("DSFM_HOLD_MS", 150, 0, 10_000)),
                deadline.isEmpty()
                        ? Optional.empty()
                        : Optional.of(Duration.ofMillis(reader.number("DSFM_DEADLINE_MS", 0, 10, 60_000))),
                reader.number("DSFM_SNAPSHOT_ENTRIES", mapping.isEmpty() ? 1_000 : 100, 100, 1_000_000_000),
                (int) reader.number("DSFM_SEGMENT_KIB", NodeConfig.Snapshots.DEFAULT.segmentBytes() >> 10, 64, 1 << 20)
                        << 10,
                reader.number("DSFM_CLOCK_OFFSET_MILLIS", 0, -DAY_MILLIS, DAY_MILLIS),
                reader.choice("DSFM_CLIENT", "both", "java", "api-port"),
                reader.flag("DSFM_READ_PHASES"),
                members.isEmpty() ? List.of() : List.of(members.split(",", -1)),
                reader.flag("DSFM_JOIN"),
                arbiter(reader),
                fault(reader));
    }

    private static BundledStore bundledStore(Reader reader) {
        Layer layer = reader.choice("DSFM_LAYER", "spi", "service").equals("spi") ? Layer.SPI : Layer.SERVICE;
        String workload = reader.text("DSFM_WORKLOAD", layer == Layer.SERVICE ? Layer.SERVICE_WORKLOAD : "");
        WorkloadRouter.require(workload);
        if (layer == Layer.SERVICE && !workload.equals(Layer.SERVICE_WORKLOAD)) {
            throw new IllegalArgumentException("invalid value: DSFM_WORKLOAD=" + workload
                    + ", accepted with DSFM_LAYER=service: " + Layer.SERVICE_WORKLOAD);
        }
        String layout = reader.choice("DSFM_VARIANTS", "alternate", "both", TreeProvider.VARIANT, HashProvider.VARIANT);
        if (layer == Layer.SPI && layout.equals("both")) {
            requireEarliest(reader, "DSFM_VARIANTS=both");
        }
        if (layer == Layer.SERVICE) {
            requireNoFault(reader, "DSFM_LAYER=service");
        }
        return new BundledStore(
                workload,
                layer,
                layer == Layer.SERVICE ? Layer.SERVICE_VARIANT : layout,
                Duration.ofMillis(reader.number("DSFM_SNAPSHOT_DELAY_MS", 0, 0, 60_000)),
                fault(reader));
    }

    private static UserApplication userApplication(Reader reader, String mapping) {
        List<String> variants = List.of(reader.text("DSFM_PROJECT_VARIANTS", "").split(",", -1));
        if (variants.size() > 1) {
            requireEarliest(reader, "several variants");
        }
        requireNoFault(reader, "dsfm maelstrom");
        return new UserApplication(
                reader.text("DSFM_PROJECT_APPLICATION", ""),
                variants,
                mapping,
                reader.text("DSFM_PROJECT_MAPPING_CLASSPATH", ""),
                Path.of(reader.text("DSFM_PROJECT_FAILURE", "")));
    }

    private static void requireEarliest(Reader reader, String reason) {
        if (reader.text("DSFM_POLICY", "").equals("majority")) {
            throw new IllegalArgumentException(
                    "invalid value: DSFM_POLICY=majority, accepted with " + reason + ": earliest");
        }
    }

    private static void requireNoFault(Reader reader, String reason) {
        String kind = reader.text("DSFM_FAULT", "none");
        if (!kind.equals("none")) {
            throw new IllegalArgumentException(
                    "invalid value: DSFM_FAULT=" + kind + ", accepted with " + reason + ": none");
        }
    }

    private static NodeConfig.Arbitration arbiter(Reader reader) {
        String policy = reader.choice("DSFM_POLICY", "earliest", "majority");
        boolean halts = reader.choice("DSFM_DISPUTE", "halt", "trust-earliest").equals("halt");
        return new NodeConfig.Arbitration(
                policy,
                halts ? NodeConfig.Dispute.HALT : NodeConfig.Dispute.TRUST_EARLIEST,
                NodeConfig.Arbitration.DEFAULT.stall());
    }

    private static VariantFault fault(Reader reader) {
        String kind = reader.choice("DSFM_FAULT", "none", "reply", "state", "exception");
        return new VariantFault(
                VariantFault.Kind.valueOf(kind.toUpperCase(Locale.ROOT)),
                reader.choice("DSFM_FAULT_ROLE", "leader", "follower").equals("leader"),
                reader.choice("DSFM_FAULT_SPEED", "faster", "slower").equals("faster"));
    }

    /** The operation deadline for a workload, whose name is empty if it is not known yet. */
    Duration deadline(String ofWorkload) {
        return deadline.orElse(ofWorkload.equals("lin-kv") ? SHORT_DEADLINE : DEADLINE);
    }

    private record Reader(Map<String, String> environment) {

        String text(String name, String fallback) {
            String text = environment.getOrDefault(name, "").strip();
            return text.isEmpty() ? fallback : text;
        }

        /** One of the accepted words, by default the first. */
        String choice(String name, String... accepted) {
            String text = text(name, accepted[0]);
            if (!List.of(accepted).contains(text)) {
                throw new IllegalArgumentException(
                        "invalid value: " + name + "=" + text + ", accepted: " + String.join(", ", accepted));
            }
            return text;
        }

        boolean flag(String name) {
            String text = text(name, "false");
            if (!text.equals("true") && !text.equals("false")) {
                throw new IllegalArgumentException("invalid value: " + name + "=" + text + ", accepted: true, false");
            }
            return text.equals("true");
        }

        long number(String name, long fallback, long least, long most) {
            String text = text(name, Long.toString(fallback));
            try {
                long number = Long.parseLong(text);
                if (number >= least && number <= most) {
                    return number;
                }
            } catch (NumberFormatException e) {
                // reported below
            }
            throw new IllegalArgumentException(
                    "invalid value: " + name + "=" + text + ", accepted: " + least + " to " + most);
        }
    }
}
