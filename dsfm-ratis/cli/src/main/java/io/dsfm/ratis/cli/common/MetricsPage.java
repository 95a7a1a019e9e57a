package io.dsfm.ratis.cli.common;

/** Builds the Prometheus text of a long-running command, whose metrics share a prefix and one label. */
public final class MetricsPage {

    private final String prefix;
    private final String labels;
    private final StringBuilder text = new StringBuilder();

    public MetricsPage(String prefix, String label, String value) {
        this.prefix = prefix;
        labels = "{" + label + "=\""
                + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + "\"} ";
    }

    public MetricsPage add(String suffix, String help, Number value) {
        String name = prefix + suffix;
        text.append("# HELP " + name + " " + help + "\n# TYPE " + name
                + (name.endsWith("_total") ? " counter\n" : " gauge\n") + name + labels + value + "\n");
        return this;
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
