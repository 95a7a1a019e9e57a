package io.dsfm.ratis.cli.connect;

import io.dsfm.ratis.cli.ExitCode;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node's response, or the reason why there is none.
 *
 * @param value the response; null on failure
 * @param reason the failure; empty on success
 */
public record NodeAnswer<T>(NodeAddress address, @Nullable T value, String reason, ExitCode exitCode) {

    /** Returns the responses of the nodes that gave one. */
    public static <T> Stream<T> values(List<NodeAnswer<T>> answers) {
        return answers.stream().map(NodeAnswer::value).filter(Objects::nonNull);
    }

    public boolean isOk() {
        return exitCode == ExitCode.OK;
    }
}
