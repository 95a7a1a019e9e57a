package io.dsfm.export.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.network.api.TableFormat;
import io.dsfm.ratis.proto.TableInfo;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.statemachine.Digest64;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The mirrored tables of one version of a service.
 *
 * @param fingerprint differs if the same rows would give other SQL tables, so that only a new copy is right
 */
record Layout(List<TableMapping> tables, long fingerprint) {

    /** Increase it whenever the mapping of names or values changes. */
    private static final String FORMAT = "1";

    /** Throws {@link IllegalArgumentException} if the selection does not fit the view's description. */
    static Layout of(TablePage description, Selection selection, String shard) throws IOException {
        TableFormat format = ApiPorts.tableFormat(description);
        List<TableInfo> all = description.getTablesList();
        List<TableMapping> tables = new ArrayList<>();
        for (String name : selection.tables()) {
            TableInfo info = all.stream()
                    .filter(table -> table.getName().equals(name))
                    .findFirst()
                    .orElseThrow(() -> unknown(name, all));
            tables.add(new TableMapping(info, format, selection, shard));
        }
        long schemaHash = Digest64.of(description.getSchema().toByteArray());
        String text =
                tables.stream().map(table -> table.describe(schemaHash)).collect(joining("\n", FORMAT + "\n", ""));
        return new Layout(List.copyOf(tables), Digest64.of(text.getBytes(UTF_8)));
    }

    private static IllegalArgumentException unknown(String name, List<TableInfo> all) {
        List<String> names = all.stream()
                .filter(table -> !table.getIndex())
                .map(TableInfo::getName)
                .toList();
        return new IllegalArgumentException("--tables: the service has no table '" + name + "'; accepted: " + names);
    }
}
