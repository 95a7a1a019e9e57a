package io.dsfm.ratis.harness.report;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * Adds excerpts of a run's {@link Timeline} to a page. All calls at once would make a browser slow.
 *
 * @param <C> a call, as the tool has recorded it
 * @param columns the headings of the clients
 * @param calls in the order in which they were sent
 * @param isMarked whether a finding mentions the call
 * @param toBox describes a call; applied only to the calls that are shown
 */
public record TimelinePage<C>(
        List<String> columns,
        List<C> calls,
        List<Timeline.Band> faults,
        ToLongFunction<C> startNanos,
        Predicate<C> isMarked,
        Function<C, Timeline.Box> toBox) {

    private static final int CALLS_BEFORE_FAULT = 15;
    private static final int CALLS_AFTER_FAULT = 60;

    private static final String LEGEND = "Time runs downwards, one row per event. Green calls succeeded, gray ones were"
            + " rejected by the application, orange ones were refused, and red ones got no reply. Hover over a call for details.";

    /** Adds a section with all marked calls, and those from index {@code from} to before {@code end}, as far as they exist. */
    public void addExcerpt(Report page, String title, int from, int end) {
        List<C> shown = IntStream.range(0, calls.size())
                .filter(i -> (i >= from && i < end) || isMarked.test(calls.get(i)))
                .mapToObj(calls::get)
                .toList();
        page.section(title, LEGEND, draw(shown, ""));
    }

    /** Adds a collapsed section for each fault, with the calls around its start. */
    public void addFaults(Report page) {
        for (int number = 1; number <= faults.size(); number++) {
            Timeline.Band fault = faults.get(number - 1);
            int earlier = (int) calls.stream()
                    .filter(call -> startNanos.applyAsLong(call) < fault.fromNanos())
                    .count();
            List<C> shown = calls.subList(
                    Math.max(0, earlier - CALLS_BEFORE_FAULT), Math.min(calls.size(), earlier + CALLS_AFTER_FAULT));
            String title = "Fault " + number + ": " + fault.detail();
            page.section(Report.Layout.COLLAPSED, title, LEGEND, draw(shown, "fault" + number + "-"));
        }
    }

    private Block draw(List<C> shown, String idPrefix) {
        return new Timeline(columns, shown.stream().map(toBox).toList(), faults).draw(idPrefix);
    }
}
