package io.dsfm.ratis.cli.common;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Builds the Prometheus text of a long-running command, whose metrics share a prefix and one label. */
public final class MetricsPage {

    private final String prefix;
    private final String labels;

    /** The sample of each metric, by its header. */
    private final Map<String, String> samples = new LinkedHashMap<>();

    public MetricsPage(String prefix, String label, String value) {
        this.prefix = prefix;
        labels = "{" + label + "=\""
                + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + "\"} ";
    }

    public MetricsPage add(String suffix, String help, Number value) {
        String name = prefix + suffix;
        samples.put(
                "# HELP " + name + " " + help + "\n# TYPE " + name
                        + (name.endsWith("_total") ? " counter\n" : " gauge\n"),
                name + labels + value + "\n");
        return this;
    }

    /** Returns the text of pages that differ in their label's value. Prometheus accepts only one header for each metric. */
    public static String merge(List<MetricsPage> pages) {
        Map<String, String> all = new LinkedHashMap<>();
        pages.forEach(page -> page.samples.forEach((header, sample) -> all.merge(header, sample, String::concat)));
        return all.entrySet().stream()
                .map(metric -> metric.getKey() + metric.getValue())
                .collect(Collectors.joining());
    }

    @Override
    public String toString() {
        return merge(List.of(this));
    }
}
