package io.dsfm.ratis.loader;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.dsfm.statemachine.TextFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/**
 * What a load makes of a file, without a group.
 *
 * @param inputs those of the well-formed rows
 * @param reasons why the other rows were rejected
 * @param asRejected the file of rejected rows if the service rejected every row
 */
record ReadFile(List<byte[]> inputs, List<String> reasons, String asRejected) {

    static ReadFile of(Path folder, MethodDescriptor method, TextFormat format, String text, String... options)
            throws IOException {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.add("--file=" + Files.writeString(folder.resolve("rows"), text));
        InputFile load = CommandLine.populateCommand(new InputFile(), arguments.toArray(String[]::new));
        RequestEncoder encoder = new RequestEncoder(method, format);
        List<byte[]> inputs = new ArrayList<>();
        List<String> reasons = new ArrayList<>();
        StringBuilder asRejected = new StringBuilder();
        try (RowFile rows = load.rows(method.getInputType(), notice -> {})) {
            for (RowFile.Row row = rows.next(); row != null; row = rows.next()) {
                asRejected.append(rows.rejected(row, "no", asRejected.isEmpty()));
                try {
                    inputs.add(encoder.encode(rows.request(row)));
                } catch (IllegalArgumentException e) {
                    reasons.add(e.getMessage());
                }
            }
        }
        return new ReadFile(inputs, reasons, asRejected.toString());
    }
}
