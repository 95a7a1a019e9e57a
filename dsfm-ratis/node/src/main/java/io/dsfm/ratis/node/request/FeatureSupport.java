package io.dsfm.ratis.node.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines whether every member supports one {@link FeatureLevel}. An older member would stop at the feature's first
 * entry in the log.
 *
 * <p>A member declares its support in the handshake. A file remembers that across restarts of this node, so that a member
 * that is merely down does not block the first use. Once the log has the feature, the members no longer matter.
 *
 * <p>Threading: {@link #remember} on the tick thread; the rest on any thread.
 */
final class FeatureSupport {

    private static final Logger LOG = LoggerFactory.getLogger(FeatureSupport.class);
    private static final String COMMENT = "# The members that supported idempotency keys when they last connected.\n";

    private final Path directory;
    private final Executor writer;
    private final FeatureLevel level;

    /** The files are named after the first feature that had one. Earlier versions read and write them too. */
    private final String suffix;

    private final Supplier<List<String>> others;
    private final Function<String, Optional<FeatureLevel>> declared;
    private final Predicate<String> isConnected;
    private final BooleanSupplier isUsed;
    private volatile Set<String> remembered;

    /**
     * Reads the file, if there is one.
     *
     * @param writer runs the writes of the file, in order
     * @param others the other members, including one that is being added
     * @param declared the feature level in a node's last handshake; empty if there was none since this node started
     * @param isConnected whether the link to a node is up
     * @param isUsed whether the log already has the feature
     */
    FeatureSupport(
            Path directory,
            Executor writer,
            FeatureLevel level,
            Supplier<List<String>> others,
            Function<String, Optional<FeatureLevel>> declared,
            Predicate<String> isConnected,
            BooleanSupplier isUsed) {
        this.directory = directory;
        this.writer = writer;
        this.level = level;
        this.suffix = level == FeatureLevel.KEYS ? "" : "-" + level.number();
        this.others = others;
        this.declared = declared;
        this.isConnected = isConnected;
        this.isUsed = isUsed;
        this.remembered = new String(SmallFile.PEER_FEATURES.readBytesOrIgnore(directory, suffix), UTF_8)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Whether the leader may write the feature to the log. */
    boolean isSupported() {
        return isUsed.getAsBoolean() || others.get().stream().allMatch(this::supports);
    }

    /** Returns why the feature must be refused; null if it is supported or only a handshake in progress is missing. */
    @Nullable
    String refusal() {
        return refusal(feature());
    }

    /** Like {@link #refusal()}, for another feature of the same feature level. */
    @Nullable
    String refusal(String feature) {
        if (isUsed.getAsBoolean()) {
            return null;
        }
        for (String node : others.get()) {
            if (supports(node)) {
                continue;
            }
            if (declared.apply(node).isPresent()) {
                return node + " runs an earlier version of dsfm that does not support " + feature
                        + ": upgrade it first";
            }
            if (!isConnected.test(node)) {
                return node + " is unreachable and may run an earlier version of dsfm that does not support " + feature
                        + ": start it with this version, or remove it first";
            }
        }
        return null;
    }

    private String feature() {
        if (level == FeatureLevel.DISPUTES) {
            return "decisions about disputes and calls";
        }
        if (level == FeatureLevel.CALLS) {
            return "calls between groups";
        }
        return level.supportsCallers() ? "callers" : "idempotency keys";
    }

    boolean supports(String node) {
        return declared.apply(node).map(known -> known.isAtLeast(level)).orElse(remembered.contains(node));
    }

    /** Rewrites the file if a handshake or a membership change has outdated it. */
    void remember() {
        Set<String> supporting = others.get().stream().filter(this::supports).collect(Collectors.toUnmodifiableSet());
        if (supporting.equals(remembered)) {
            return;
        }
        remembered = supporting;
        String text =
                COMMENT + supporting.stream().sorted().map(node -> node + "\n").collect(Collectors.joining());
        writer.execute(() -> write(text));
    }

    private void write(String text) {
        try {
            SmallFile.PEER_FEATURES.write(directory, suffix, text.getBytes(UTF_8));
        } catch (IOException e) {
            LOG.warn(
                    "cannot record which members support idempotency keys: file={}, {}",
                    SmallFile.PEER_FEATURES.in(directory) + suffix,
                    e.toString());
        }
    }
}
