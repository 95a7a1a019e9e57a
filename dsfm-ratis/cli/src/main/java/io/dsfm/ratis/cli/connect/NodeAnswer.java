package io.dsfm.ratis.cli.connect;

import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.client.FailureCode;
import io.dsfm.ratis.proto.Refusal;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node's response, or the reason why there is none.
 *
 * @param value the response; null on failure
 * @param reason the failure; empty on success
 * @param failure the exception behind the reason, if there is one
 */
public record NodeAnswer<T>(
        NodeAddress address,
        @Nullable T value,
        String reason,
        ExitCode exitCode,
        @Nullable Exception failure) {

    public NodeAnswer(NodeAddress address, @Nullable T value, String reason, ExitCode exitCode) {
        this(address, value, reason, exitCode, null);
    }

    static <T> NodeAnswer<T> failed(NodeAddress address, Exception failure, ExitCode exitCode) {
        return new NodeAnswer<>(address, null, String.valueOf(failure.getMessage()), exitCode, failure);
    }

    /** Returns the responses of the nodes that gave one. */
    public static <T> Stream<T> values(List<NodeAnswer<T>> answers) {
        return answers.stream().map(NodeAnswer::value).filter(Objects::nonNull);
    }

    public boolean isOk() {
        return exitCode == ExitCode.OK;
    }

    /** Returns an empty message unless the node has refused. */
    public Refusal refusal() {
        return FailureCode.refusalOf(failure);
    }
}
