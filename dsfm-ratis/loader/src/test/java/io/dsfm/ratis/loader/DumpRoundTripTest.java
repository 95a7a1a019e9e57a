package io.dsfm.ratis.loader;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.network.api.TableFormat;
import io.dsfm.ratis.proto.TableInfo;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.service.Keys;
import io.dsfm.service.schema.Catalog;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.text.JsonText;
import io.dsfm.service.wire.Canonical;
import io.dsfm.service.wire.Envelope;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A table's digest covers the canonical bytes of its rows, so a dump must load as exactly those. */
final class DumpRoundTripTest {
    private static final long SEED = Long.getLong("dsfm.seed", 1);
    private static final int SEEDS = Integer.getInteger("dsfm.seeds", 100);
    private static final int ROWS = 8;
    private static final TableInfo TABLE =
            TableInfo.newBuilder().setKeyType("string").setRowType("Row").build();
    private static final Pattern UNCOVERED_FORMULA = Pattern.compile("([;\t]\"*|[\r\n]\"?)[=@+]");

    @TempDir
    Path folder;

    @Test
    void aDumpLoadsAsTheRowsOfItsTable() throws Exception {
        for (long seed = SEED; seed < SEED + SEEDS; seed++) {
            try {
                check(new RandomRows(seed));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("repeat with -Dtest=DumpRoundTripTest -Ddsfm.seed=" + seed, e);
            }
        }
    }

    private void check(RandomRows random) throws Exception {
        Schema schema = random.schema();
        MethodDescriptor put = schema.method("Put");
        Message prototype = DynamicMessage.getDefaultInstance(put.getInputType());
        TableFormat format = ApiPorts.tableFormat(TablePage.newBuilder()
                .setSchema(ByteString.copyFrom(schema.encode()))
                .setCatalog(ByteString.copyFrom(Catalog.of(schema).encode()))
                .build());
        List<byte[]> stored = new ArrayList<>();
        for (int i = 0; i < ROWS; i++) {
            stored.add(Canonical.request(
                    prototype, random.message(put.getInputType(), 0).toByteArray()));
        }
        List<String> rows = stored.stream().map(row -> format.row("Row", row)).toList();
        StringWriter csv = new StringWriter();
        StringBuilder jsonLines = new StringBuilder();
        CsvDump dump = new CsvDump(csv, format, TABLE, rows.stream());
        for (String row : rows) {
            String key = format.key("string", Keys.STRING.encode(random.text()));
            dump.write(key, row);
            jsonLines.append(JsonDump.line("", key, row)).append('\n');
        }

        assertThat(csv.toString()).doesNotContainPattern(UNCOVERED_FORMULA);
        JsonText text = new JsonText(schema);
        for (String file : List.of(csv.toString(), jsonLines.toString())) {
            ReadFile loaded = ReadFile.of(folder, put, text, file, "--ignore=key");
            for (ReadFile each : List.of(
                    loaded, ReadFile.of(folder, put, text, loaded.asRejected(), "--ignore=key", "--bytes=base64"))) {
                assertThat(each.reasons()).as(file).isEmpty();
                List<byte[]> requests = each.inputs().stream()
                        .map(input -> Canonical.request(
                                prototype,
                                Envelope.decode(ByteBuffer.wrap(input)).body()))
                        .toList();
                assertThat(requests).as(file).hasSize(ROWS);
                for (int i = 0; i < ROWS; i++) {
                    assertThat(format.row("Row", requests.get(i))).isEqualTo(rows.get(i));
                    assertThat(requests.get(i)).as(rows.get(i)).isEqualTo(stored.get(i));
                }
            }
        }
    }
}
