package io.dsfm.export.soak;

import java.util.Locale;

/**
 * One line of {@code samples.csv}.
 *
 * @param second the time since the start of the run
 * @param subject a process or a folder
 */
record Sample(long second, String subject, Metric metric, double value) {

    static final String HEADER = "second,subject,metric,value";

    static Sample parse(String line) {
        String[] cells = line.split(",", -1);
        if (cells.length != 4) {
            throw new IllegalArgumentException("not a sample: '" + line + "'; accepted: " + HEADER);
        }
        return new Sample(Long.parseLong(cells[0]), cells[1], Metric.of(cells[2]), Double.parseDouble(cells[3]));
    }

    String toLine() {
        return String.format(Locale.ROOT, "%d,%s,%s,%.2f", second, subject, metric.label(), value);
    }
}
