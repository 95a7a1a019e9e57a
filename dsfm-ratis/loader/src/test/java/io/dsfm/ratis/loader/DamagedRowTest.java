package io.dsfm.ratis.loader;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Damage to one row may reject that row or stop the load, but never changes how another row is read. */
final class DamagedRowTest {
    private static final long SEED = Long.getLong("dsfm.seed", 1);
    private static final int SEEDS = Integer.getInteger("dsfm.seeds", 1500);
    private static final int ROWS = 3;
    private static final String TYPOS = ",.;|\t\"'\\ 0x";

    /** A field, and the spellings of its cells. */
    private static final List<String> COLUMNS = List.of(
            "price~1.799~1,799~2.5~2,5~10,00~1.250.000~1,250,000~7~NA~\\N~",
            "limit~1,000~1.000~10,00~5.0~1,250,000~7~None~\\N~",
            "note~a~NA~NULL~\\N~C:\\new~C:\\data~a\\\\b~\"a\"~\"a~12\"~'007~",
            "code~AGE=~abcd~test~hello~\\x0012~\\xff~\\x00a~\\\\x00",
            "next~{'note': None}~{'note': a}~{'note': 'a'}",
            "at~1782900000000~86400000~1782900000~2026-07-01 10:00Z");

    @TempDir
    Path folder;

    @Test
    void theOtherRowsKeepTheirValues() throws IOException {
        int compared = 0;
        for (long seed = SEED; seed < SEED + SEEDS; seed++) {
            var random = new SplittableRandom(seed);
            List<String> column =
                    List.of(COLUMNS.get(random.nextInt(COLUMNS.size())).split("~", -1));
            String separator = List.of(",", ";", "\t", "|", "").get(random.nextInt(5));
            List<String> lines =
                    new ArrayList<>(List.of(separator.isEmpty() ? "{}" : "id" + separator + column.get(0)));
            for (int id = 1; id <= ROWS; id++) {
                lines.add(row(id, column, separator, random));
            }
            int damaged = 1 + random.nextInt(ROWS);
            Map<Long, String> before = otherRows(lines, damaged);
            StringBuilder row = new StringBuilder(row(damaged, column, separator, random));
            if (random.nextBoolean()) {
                row.setCharAt(random.nextInt(row.length()), TYPOS.charAt(random.nextInt(TYPOS.length())));
            }
            lines.set(damaged, row.toString());
            Map<Long, String> after = before == null ? null : otherRows(lines, damaged);
            if (after != null) {
                assertThat(after)
                        .as("%s; repeat with -Dtest=DamagedRowTest -Ddsfm.seed=%d", lines, seed)
                        .isEqualTo(before);
                compared++;
            }
        }
        assertThat(compared).isGreaterThanOrEqualTo(SEEDS / 10);
    }

    /** Without a separator, the row is JSON. */
    private static String row(int id, List<String> column, String separator, SplittableRandom random) {
        String cell = column.get(random.nextInt(1, column.size()));
        if (separator.isEmpty()) {
            return RowFile.JSON
                    .createObjectNode()
                    .put("id", id)
                    .put(column.get(0), cell)
                    .toString();
        }
        return id + separator + (cell.contains(separator) ? '"' + cell + '"' : cell);
    }

    /** Returns the requests by line, or null if the file is refused. */
    private @Nullable Map<Long, String> otherRows(List<String> lines, int damaged) throws IOException {
        InputFile file =
                CommandLine.populateCommand(new InputFile(), "--file=" + Files.write(folder.resolve("rows"), lines));
        Map<Long, String> requests = new TreeMap<>();
        try (RowFile rows = file.rows(SeatRecorder.SCHEMA.method("AddSeat").getInputType(), notice -> {})) {
            for (RowFile.Row row = rows.next(); row != null; row = rows.next()) {
                try {
                    requests.put(row.line(), rows.request(row).toString());
                } catch (IllegalArgumentException e) {
                    requests.put(row.line(), "rejected");
                }
            }
        } catch (IllegalArgumentException refused) {
            return null;
        }
        requests.remove(damaged + 1L);
        return requests;
    }
}
