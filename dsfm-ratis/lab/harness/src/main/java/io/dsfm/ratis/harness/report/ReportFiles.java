package io.dsfm.ratis.harness.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;

/** Writes JSON reports. */
public final class ReportFiles {

    private static final ObjectWriter JSON = new ObjectMapper().writerWithDefaultPrettyPrinter();

    private ReportFiles() {}

    /** Serializes a record, map or JSON tree as indented JSON with a final newline. */
    public static String json(Object value) {
        try {
            return JSON.writeValueAsString(value) + "\n";
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize the report as JSON: " + e.getOriginalMessage(), e);
        }
    }
}
