package io.dsfm.check.judge;

import io.dsfm.check.observed.Call;
import io.dsfm.check.project.Application;
import io.dsfm.check.project.CallText;
import io.dsfm.service.testkit.ServiceCalls;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** How the calls of each method ended. */
public final class MethodCounts {

    /** The counts of one method. */
    public static final class Row {

        private int succeeded;
        private int rejected;
        private int unanswered;
        private final Map<String, Integer> reasons = new TreeMap<>();

        public int succeeded() {
            return succeeded;
        }

        public int rejected() {
            return rejected;
        }

        /** The calls that DSFM refused, or whose outcome is unknown. */
        public int unanswered() {
            return unanswered;
        }

        /** The most common reason for a call not to succeed; empty if there is none. */
        public String commonReason() {
            return reasons.entrySet().stream()
                    .max(Map.Entry.comparingByValue())
                    .map(Map.Entry::getKey)
                    .orElse("");
        }
    }

    private final Map<String, Row> rows = new LinkedHashMap<>();
    private final boolean isService;
    private final Optional<Predicate<byte[]>> rejections;
    private final CallText text;
    private final long timersFired;
    private boolean hasSuccessfulInput;

    MethodCounts(Application application, List<Call> calls, Transcript replay) {
        timersFired = replay.steps().stream()
                .filter(step -> step.subject() instanceof Subject.Timer)
                .count();
        isService = application.isService();
        rejections = isService
                ? Optional.of(ServiceCalls::isRejection)
                : application.plan().rejections();
        text = new CallText(application);
        if (isService) {
            ServiceCalls.methods(application.current().first().schema())
                    .keySet()
                    .forEach(method -> rows.put(method, new Row()));
        }
        calls.forEach(this::count);
    }

    private void count(Call call) {
        Row row = rows.computeIfAbsent(text.method(call.request().bytes(), call.isQuery()), method -> new Row());
        Optional<byte[]> reply = call.reply();
        if (reply.isEmpty()) {
            row.unanswered++;
            row.reasons.merge(text.ending(call), 1, Integer::sum);
        } else if (isRejected(call)) {
            row.rejected++;
            row.reasons.merge(
                    isService ? ServiceCalls.rejectionCode(reply.get()) : text.reply(reply.get()), 1, Integer::sum);
        } else {
            row.succeeded++;
            hasSuccessfulInput |= !call.isQuery();
        }
    }

    /** Whether the application rejected a call. A low-level kit's predicate is only for replies to inputs. */
    public boolean isRejected(Call call) {
        boolean isKnown = rejections.isPresent() && (isService || !call.isQuery());
        return isKnown && call.reply().filter(rejections.get()).isPresent();
    }

    /** The rows by method. A service has one for each of its methods, even if it was never called. */
    public Map<String, Row> rows() {
        return Collections.unmodifiableMap(rows);
    }

    /** Whether the application's rejections can be told apart. If not, every reply counts as a success. */
    public boolean knowsRejections() {
        return rejections.isPresent();
    }

    public long timersFired() {
        return timersFired;
    }

    boolean hasSuccessfulInput() {
        return hasSuccessfulInput;
    }

    List<String> neverSucceeded() {
        return rows.entrySet().stream()
                .filter(row -> row.getValue().succeeded() == 0)
                .map(Map.Entry::getKey)
                .toList();
    }
}
