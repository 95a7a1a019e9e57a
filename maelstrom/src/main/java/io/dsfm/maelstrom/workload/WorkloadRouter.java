package io.dsfm.maelstrom.workload;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.protocol.ErrorCode;
import io.dsfm.maelstrom.workload.store.Result;
import io.dsfm.maelstrom.workload.store.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Routes each request to its workload. Some requests, such as a bare {@code read}, fit several workloads. These go to
 * the configured workload, or else to the one identified by an earlier request, or else to the one that has data in the
 * store.
 *
 * <p>Threading: one thread.
 */
public final class WorkloadRouter {

    private static final List<Workload> ALL = List.of(
            new Echo(),
            new UniqueIds(),
            GrowOnlySet.BROADCAST,
            GrowOnlySet.G_SET,
            new Counter("pn-counter", false),
            new Counter("g-counter", true),
            new LinKv(),
            Transactions.LIST_APPEND,
            Transactions.RW_REGISTER,
            new Kafka());

    /** The configured or inferred workload, or null. */
    private @Nullable Workload known;

    /** If no workload is configured, the name is empty. */
    public WorkloadRouter(String configured) {
        require(configured);
        known = ALL.stream()
                .filter(workload -> workload.name().equals(configured))
                .findFirst()
                .orElse(null);
    }

    /** Throws unless the name is empty or names a workload. */
    public static void require(String name) {
        if (!name.isEmpty()
                && ALL.stream().noneMatch(workload -> workload.name().equals(name))) {
            throw new IllegalArgumentException("unknown workload: workload=" + name + ", accepted: "
                    + ALL.stream().map(Workload::name).collect(Collectors.joining(", ")));
        }
    }

    public Optional<String> known() {
        return Optional.ofNullable(known).map(Workload::name);
    }

    public Request parse(String type, ObjectNode body) throws RequestException {
        Workload configured = known;
        if (configured != null && configured.types().contains(type) && configured.accepts(body)) {
            return configured.parse(type, body);
        }
        List<Workload> possible = ALL.stream()
                .filter(workload -> workload.types().contains(type) && workload.accepts(body))
                .toList();
        if (possible.isEmpty()) {
            throw Json.unknown(type);
        }
        boolean isCounter =
                possible.stream().allMatch(workload -> workload.name().endsWith("-counter"));
        if (possible.size() > 1 && !isCounter) {
            return parseAmbiguous(possible, type, body);
        }
        Workload found = possible.get(0);
        if (known == null) {
            known = found;
        }
        return found.parse(type, body);
    }

    /** Translates an ambiguous request into one that covers all possible workloads, so that the stored data decides. */
    private static Request parseAmbiguous(List<Workload> possible, String type, ObjectNode body)
            throws RequestException {
        List<Request> requests = new ArrayList<>();
        for (Workload workload : possible) {
            requests.add(workload.parse(type, body));
        }
        Request first = requests.get(0);
        if (first instanceof Request.Local) {
            return first;
        }
        if (requests.size() == 2
                && first instanceof Request.Update lists
                && requests.get(1) instanceof Request.Update registers) {
            return Transactions.either(lists, registers);
        }
        return readWhicheverHasData(possible, requests);
    }

    private static Request readWhicheverHasData(List<Workload> possible, List<Request> requests) {
        Map<Step, Request.Answer> byStep = new LinkedHashMap<>();
        for (Request request : requests) {
            Request.Read read = (Request.Read) request;
            byStep.putIfAbsent(read.steps().get(0), read.answer());
        }
        List<Request.Answer> answers = List.copyOf(byStep.values());
        return new Request.Read(List.copyOf(byStep.keySet()), results -> {
            List<Integer> holding = IntStream.range(0, results.size())
                    .filter(i -> hasData(results.get(i)))
                    .boxed()
                    .toList();
            if (holding.size() != 1) {
                throw new RequestException(
                        ErrorCode.TEMPORARILY_UNAVAILABLE,
                        "ambiguous request, set DSFM_WORKLOAD to one of: "
                                + possible.stream().map(Workload::name).collect(Collectors.joining(", ")));
            }
            int position = holding.get(0);
            return answers.get(position).reply(List.of(results.get(position)));
        });
    }

    private static boolean hasData(Result result) {
        return result instanceof Result.Sequence sequence
                ? !sequence.items().isEmpty()
                : !(result instanceof Result.Absent);
    }
}
