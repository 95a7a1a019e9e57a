package io.dsfm.statemachine.testkit;

import java.util.Map;

/**
 * Translates the requests of a Maelstrom workload into an application's inputs and queries, for {@code dsfm maelstrom}. The
 * command finds the implementation among a project's test classes. It needs a constructor without arguments.
 *
 * <pre>{@code
 * class CounterMapping implements MaelstromMapping {
 *
 *     public String workload() {
 *         return "pn-counter";
 *     }
 *
 *     public MaelstromCall call(String type, Map<String, Object> request) {
 *         if (type.equals("add")) {
 *             return MaelstromCall.input(encode((Long) request.get("delta")), reply -> Map.of());
 *         }
 *         return MaelstromCall.query(new byte[0], answer -> Map.of("value", decode(answer)));
 *     }
 * }
 * }</pre>
 *
 * <p>Messages consist of {@code Map}, {@code List}, {@code String}, {@code Long}, {@code Double}, {@code Boolean} and null. A
 * reply may contain any other {@code Number} too.
 *
 * <p>Threading: each node has its own mapping, and calls it and its functions from one thread at a time.
 *
 * <p>Failure: if the mapping or one of its functions throws, the test stops and shows the exception. The mapping sees no timeouts
 * or refusals, which the node reports to Maelstrom itself.
 */
public interface MaelstromMapping {

    /** Returns the workload's name in Maelstrom, such as {@code lin-kv}. */
    String workload();

    /**
     * Translates a client's request.
     *
     * @param type the request's type, such as {@code read}
     * @param request the request's body
     */
    MaelstromCall call(String type, Map<String, Object> request);
}
