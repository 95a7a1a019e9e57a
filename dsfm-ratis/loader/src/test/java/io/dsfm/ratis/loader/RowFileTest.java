package io.dsfm.ratis.loader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The exports are excerpts from the output of PostgreSQL, DuckDB 1.5 and pandas 3.0. */
final class RowFileTest {
    private static final String FIRST = """
            {"id": 1, "price": 1.234, "sold": true, "note": "a \\"q\\", b\\nc\\\\d", "at": "2026-07-01T10:00:00.123Z",
             "tags": [1, 2], "names": ["a", "b c", "x,y"], "code": "qgBh", "wait": "93784.5s", "next": {"id": 7}}""";
    private static final String SECOND = "{\"id\": 2, \"price\": \"NaN\", \"wait\": \"-1s\"}";

    @TempDir
    Path folder;

    @Test
    void readsPostgresTextFormatWithOrWithoutAHeader() throws Exception {
        String columns = "id,price,sold,note,at,tags,names,code,wait,next";
        String rows = """
                1\t1.234\tt\ta "q", b\\nc\\\\d\t2026-07-01 12:00:00.123+02\t{1,2}\t{a,"b c","x,y"}\t\\\\xaa0061\t1 day 02:03:04.5\t{"id": 7}
                2\tNaN\tf\t\\N\t\\N\t{}\t{}\t\\\\x\t-00:00:01\t\\N
                """;

        assertLoads(columns.replace(',', '\t') + "\n" + rows, List.of(), FIRST, SECOND);
        assertRefused(rows, "unknown column '1'", "--columns");
        assertLoads(rows + "\\.\n", List.of("--columns=" + columns), FIRST, SECOND);
        assertLoads(
                "id\tnote\n1\t\"Heroes\"\n2\t\\N\n3\t\n4\tLow\n",
                List.of("--dialect=copy"),
                note(1, "\\\"Heroes\\\""),
                "{\"id\":2}",
                note(3, ""),
                note(4, "Low"));
        assertRefused("id\tnote\n1\t\"Heroes\"\n2\t\\N\n", "line 3", "--dialect copy");
    }

    @Test
    void readsPostgresCsv() throws Exception {
        assertLoads("""
                id,price,sold,note,at,tags,names,code,wait,next
                1,1.234,t,"a ""q"", b
                c\\d",2026-07-01 12:00:00.123+02,"{1,2}","{a,""b c"",""x,y""}",\\xaa0061,1 day 02:03:04.5,"{""id"": 7}"
                2,NaN,f,,,{},{},\\x,-00:00:01,
                """, List.of(), FIRST, SECOND);
    }

    @Test
    void readsRowToJsonFromPsqlAndThroughCopy() throws Exception {
        String rows = """
                {"id":1,"price":1.234,"sold":true,"note":"a \\"q\\", b\\nc\\\\d","at":"2026-07-01T12:00:00.123+02:00","tags":[1,2],"names":["a","b c","x,y"],"code":"\\\\xaa0061","wait":"1 day 02:03:04.5","next":{"id": 7}}
                {"id":2,"price":"NaN","sold":false,"note":null,"at":null,"tags":[],"names":[],"code":"\\\\x","wait":"-00:00:01","next":null}
                """;

        assertLoads(rows, List.of(), FIRST, SECOND);
        assertLoads(rows.replace("\\", "\\\\"), List.of("--dialect=copy"), FIRST, SECOND);
        assertLoads("  row_to_json  \n---------------\n" + rows.indent(1) + "(2 rows)\n\n", List.of(), FIRST, SECOND);
    }

    @Test
    void asksWhetherCopyHasDoubledTheBackslashesOfJson() throws Exception {
        String line = "{\"id\":1,\"note\":\"C:\\\\new\"}\n";

        assertRefused(line, "line 1", "--dialect copy");
        assertLoads(line, List.of("--dialect=copy"), note(1, "C:\\new"));
        assertLoads(line, List.of("--dialect=plain"), note(1, "C:\\\\new"));
        assertRefused(line + line.replace("new", "u00e9"), "line 1", "--dialect copy");
        assertLoads(line.replace("new", "data"), List.of(), note(1, "C:\\\\data"));
    }

    @Test
    void readsTheTablesOfPsqlUnlessAValueSpansLines() throws Exception {
        String[] rows = {"{\"id\":1,\"price\":12.5,\"note\":\"\\\"x\"}", "{\"id\":2}"};

        assertLoads(
                " id | price  | note \n----+--------+------\n  1 | 12.500 | \"x\n  2 |        | \n(2 rows)\n\n",
                List.of(),
                rows);
        assertLoads("id|price|note\n1|12.500|\"x\n2||\n(2 rows)\n", List.of(), rows);
        assertRefused(" id | note \n----+------\n  1 | a   +\n    | b\n(1 row)\n", "line 3", "psql --csv");
        assertThatThrownBy(() -> read("  1 | a\n", "--columns=id,note")).hasMessageContaining("psql --csv");
        assertRefused("id|note\n1|a\n2|b\n(1 row)\n", "psql --csv");
        assertThat(read("id|note|price\n1|Home|7|\n(1 row)\n").reasons())
                .singleElement()
                .asString()
                .contains("psql --csv");
    }

    @Test
    void readsDuckDb() throws Exception {
        assertLoads("""
                id,price,sold,note,at,tags,names,code,wait,next
                1,1.234,true,"a ""q"", b
                c\\d",2026-07-01 12:00:00.123+02,"[1, 2]","[a, b c, 'x,y']",\\xAA\\x00a,1 day 02:03:04.5,"{'id': 7, 'note': NULL}"
                2,nan,false,,,[],[],,-00:00:01,
                """, List.of(), FIRST, SECOND);
        assertLoads("""
                {"id":1,"price":1.234,"sold":true,"note":"a \\"q\\", b\\nc\\\\d","at":"2026-07-01 10:00:00.123+00","tags":[1,2],"names":["a","b c","x,y"],"code":"\\\\xAA\\\\x00a","wait":"1 day 02:03:04.5","next":{"id":7}}
                {"id":2,"price":NaN,"sold":false,"note":null,"at":null,"tags":[],"names":[],"code":null,"wait":"-00:00:01","next":null}
                """, List.of(), FIRST, SECOND);
        assertLoads(
                "next,names\n{'note': None},[nan]\n{'note': a},[b]\n",
                List.of("--null="),
                "{\"next\":{\"note\":\"None\"},\"names\":[\"nan\"]}",
                "{\"next\":{\"note\":\"a\"},\"names\":[\"b\"]}");
        assertLoads("code\nabcd\n\\x00a\n", List.of("--bytes=text"), "{\"code\":\"YWJjZA==\"}", "{\"code\":\"AGE=\"}");
    }

    @Test
    void readsPandas() throws Exception {
        assertLoads("""
                ,id,price,sold,note,at,tags,names,code,wait,next
                0,1.0,1.234,True,"a ""q"", b
                c\\d",2026-07-01 12:00:00.123000+02:00,"[1, 2]","['a', 'b c', 'x,y']",b'\\xaa\\x00a',1 days 02:03:04.500000,"{'id': 7, 'note': None}"
                1,2.0,NaN,False,,NaT,[],,b'',-1 days +23:59:59,
                """, List.of(), FIRST, SECOND);
        assertLoads(
                "{\"id\":1500.0,\"at\":1782900000123}\n{\"id\":NaN,\"note\":NaN,\"at\":-86400000}\n",
                List.of(),
                "{\"id\":1500,\"at\":\"2026-07-01T10:00:00.123Z\"}",
                "{\"at\":\"1969-12-31T00:00:00Z\"}");
        assertRefused("{\"id\":{\"0\":1,\"1\":2}}", "orient='records', lines=True");
    }

    @Test
    void leavesOutAnUnnamedColumnOnlyIfItHoldsRowNumbers() throws Exception {
        assertLoads(",id\n7,1\n", List.of(), "{\"id\":1}");
        assertLoads(
                "\"\",\"id\",\"note\"\n\"1\",1,\"NA\"\n\"2\",2,NA\n",
                List.of("--null=NA"),
                note(1, "NA"),
                "{\"id\":2}");
        assertRefused(",note\n7,a\n", "line 2", "'7'", "column 1", "--ignore ''");
        assertRefused("id,,note\n1,x,a\n", "column 2", "--ignore ''");
        assertLoads("id,,note\n1,x,a\n", List.of("--ignore", ""), note(1, "a"));
    }

    @Test
    void givesAColumnOneDecimalMark() throws Exception {
        assertLoads("price\n1.500\n\"12,50\"\n", List.of("--decimal=comma"), "{\"price\":1500}", "{\"price\":12.5}");
        assertLoads(
                "id;price\n;1,500\n;12,5\n;0,5\n", List.of(), "{\"price\":1.5}", "{\"price\":12.5}", "{\"price\":0.5}");
        assertLoads("id\n1.500\n1.250.000\n", List.of("--decimal=comma"), "{\"id\":1500}", "{\"id\":1250000}");
        assertLoads("id,price\n,1.500\n", List.of(), "{\"price\":1.5}");
        for (String ambiguous : List.of(
                "id;price\n;1.500\n",
                "id;price\n1.0;1.500\n",
                "id,price\n1.500,\n",
                "id,price\n1.250.000,1.500\n",
                "id,price\n,1.500\n,2.5\n,\"2,5\"\n")) {
            assertRefused(ambiguous, "line 2", "'1.500'", "--decimal");
        }
    }

    @Test
    void aRejectedRowGetsNoOtherValueIfAnOptionIsForgotten() throws Exception {
        assertRefused(read("price\n1.500\n", "--decimal=comma").asRejected(), "--decimal");
        assertRefused(read("code\nabcd\n", "--bytes=hex").asRejected(), "--bytes");
    }

    @Test
    void oneTypoNeverRescalesAColumn() throws Exception {
        for (String separator : List.of(",", ";", "\t")) {
            for (String cells :
                    List.of("1,000 2,000 10,00", "1.799 1.801 1,75", "1,799 1,801 1.75", "1,000 500 10,00")) {
                String row = "\"\n1" + separator + "\"";
                assertRefused(
                        "id" + separator + "price" + row.substring(1) + cells.replace(" ", row) + "\"\n",
                        "line 2",
                        "--decimal");
            }
        }
    }

    @Test
    void rejectsARowWhoseCellsAStraySeparatorHasMoved() throws Exception {
        assertThat(read("id,price,note\n1,1,500,\n").reasons())
                .singleElement()
                .asString()
                .contains("no header");
    }

    @Test
    void asksAboutEmptyTextAndSpaces() throws Exception {
        assertRefused(" id | note \n----+------\n  1 | a \n(1 row)\n", "line 3", "--spaces remove", "psql --csv");
        assertRefused("id|note\n\\N|\n", "line 2", "--dialect copy", "--dialect csv");
        assertRefused("\"id\",\"note\"\n1,\"\"\n", "line 2", "--null");
        assertLoads("id, note\n1,  a \n", List.of("--spaces=keep"), note(1, "  a "));
        assertLoads("id, note\n1,  a \n", List.of("--spaces=remove"), note(1, "a"));
        assertLoads("id, note\n1, a\n", List.of(), note(1, "a"));
    }

    @Test
    void oneDamagedByteDoesNotChangeTheEncoding() throws Exception {
        Path file = Files.writeString(folder.resolve("mixed"), "note\nJūrmala\n");
        Files.write(file, new byte[] {(byte) 0xe9}, StandardOpenOption.APPEND);
        InputFile input = CommandLine.populateCommand(new InputFile(), "--file=" + file);
        assertThatThrownBy(
                        () -> input.rows(SeatRecorder.SCHEMA.method("AddSeat").getInputType(), notice -> {}))
                .hasMessageContainingAll("line 3", "--encoding");
    }

    @Test
    void asksWhetherAWordIsTextOrNull() throws Exception {
        assertRefused("id,note\n1,a\n2,\\N\n", "line 3", "--null '\\N'");
        assertRefused("id,note\n1,NULL\n", "--null 'NULL'");
        assertRefused("id,price,note\n1,NA,a\n2,1,NA\n", "line 3", "--null 'NA'");
        assertLoads("id,note\n1,NULL\n2,\"NULL\"\n", List.of("--null=NULL"), "{\"id\":1}", note(2, "NULL"));
        assertLoads("id,note\n1,NULL\n", List.of("--null="), note(1, "NULL"));
        assertLoads("\ufeff\"#line\",id,\"note\"\n2,1,\"\"\n", List.of(), note(1, ""));
        assertRefused("id,price,note\n1,,NULL\n", "--null");
    }

    @Test
    void asksWhetherBackslashesAreEscapes() throws Exception {
        String text = "id\tnote\n1\tC:\\new\n";

        assertRefused(text, "line 2", "'C:\\new'", "--dialect copy");
        assertLoads(text, List.of("--dialect=copy"), note(1, "C:\\new"));
        assertRefused(text + "2\t\"Issue #5\"\n", "line 2", "--dialect copy");
        assertRefused("id\tprice\tnote\n1\t\"123\"\ta\\nb\n", "line 2", "--dialect copy");
        assertLoads(text.replace('\t', '|'), List.of(), note(1, "C:\\\\new"));
        assertRefused("id\tnote\n1\ta\\nb\n2\t\\N\n3\tC:\\data\n", "line 4", "--dialect copy");
        assertLoads(text.replace('\t', ','), List.of(), note(1, "C:\\\\new"));
        assertLoads(text + "2\tC:\\data\n", List.of("--dialect=csv"), note(1, "C:\\\\new"), note(2, "C:\\\\data"));
    }

    @Test
    void asksAboutCopyWithTheSeparatorsOfCsv() throws Exception {
        for (String separator : List.of(",", ";")) {
            for (String row : List.of("\\N,a\\nb", "1,C:\\\\data", "\\N,", "\\N,\"Heroes\"")) {
                assertRefused(("id,note\n" + row).replace(",", separator), "line 2", "--dialect csv", "copy");
            }
        }
        assertLoads("id,note\n1,a\\nb\n", List.of("--dialect=copy"), note(1, "a\\nb"));
        assertLoads("id,note\n1,a\\nb\n2,\"a,b\"\n", List.of(), note(1, "a\\\\nb"), note(2, "a,b"));
        assertLoads(",id,note\n0,1,a\\nb\n", List.of(), note(1, "a\\\\nb"));
    }

    @Test
    void aNullMarkerDoesNotTurnAPathIntoEscapes() {
        assertRefused("id\tnote\n1\tC:\\temp\\new.txt\n2\t\\N\n", "line 2", "--dialect csv", "--dialect copy");
    }

    @Test
    void asksAboutTheTextOfARowThatWillBeRejected() {
        assertRefused("id,note\nx,NULL\n", "line 2", "--null");
        assertRefused("id,note\nx,'007\n", "line 2", "--apostrophes");
    }

    @Test
    void asksAboutTheWordsOfARowWithAStraySeparatorOnceItIsCorrected() throws Exception {
        String rejected = read("id,note,owner_name\n1,stray,NULL,\"NULL\"\n").asRejected();
        String corrected = rejected.replace(",stray", "");

        assertRefused(corrected, "column 'note'", "--null 'NULL'");
        assertLoads(corrected, List.of("--null=NULL"), "{\"id\":1,\"owner_name\":\"NULL\"}");
    }

    @Test
    void neverLetsAQuotationMarkSwallowRows() throws Exception {
        for (String separator : List.of("\t", ",", ";", "|")) {
            String text = "id,note\n1,\"a\n2,b\n3,12\"\n".replace(",", separator);

            assertRefused(text, "line 2", "quotation mark", "--dialect plain");
            assertLoads(text, List.of("--dialect=plain"), note(1, "\\\"a"), note(2, "b"), note(3, "12\\\""));
        }
        assertLoads("id,note\n1,\"Hi\nBye, Ann\"\n", List.of(), note(1, "Hi\\nBye, Ann"));
        assertLoads("id\tnote\n1\t\"a\n2\tb\n", List.of("--dialect=plain"), note(1, "\\\"a"), note(2, "b"));
        assertLoads("id\tnote\n1\t\"a\"\n2\t\"b\"\n", List.of("--dialect=csv"), note(1, "a"), note(2, "b"));
        assertRefused("id\tnote\n1\t\"Heroes\"\n2\tLow\n", "line 2", "--dialect");
    }

    @Test
    void asksForTheZoneOrUnitOfATime() throws Exception {
        String expected = "{\"at\":\"2026-07-01T10:00:00Z\"}";
        for (String form : List.of("at\n%s\n", "{\"at\": \"%s\"}\n")) {
            assertRefused(form.replace("%s", "2026-07-01 12:00"), "'2026-07-01 12:00'", "--time-zone");
            assertLoads(form.replace("%s", "2026-07-01 12:00"), List.of("--time-zone=Europe/Berlin"), expected);
            assertLoads(form.replace("%s", "1782900000"), List.of("--time-unit=seconds"), expected);
            for (String number : List.of("1782900000", "1782900000000000", "20260701", "202607011200")) {
                assertRefused(form.replace("%s", number), "'" + number + "'", "--time-unit");
            }
        }
        assertRefused("{\"wait\":1500}", "--time-unit");
        assertThatThrownBy(() -> read("{\"at\":1782900000000}", "--time-zone=Europe/Berlin"))
                .hasMessageContaining("--time-zone does not apply");
        assertThat(read("{\"id\":1e+17}").reasons()).singleElement().asString().contains("lost digits");
        assertLoads("{\"next\":{\"at\":\"2026-07-01 10:00 UTC\"}}", List.of(), "{\"next\":" + expected + "}");
    }

    @Test
    void quotesTheFileInReasons() throws Exception {
        assertThat(read("id;at;wait\n12,50;;\n;2026-02-30 12:00 +0200;\n;;1 mon\n9007199254740992.0;;\n")
                        .reasons())
                .satisfiesExactly(
                        reason -> assertThat(reason).contains("'12,50'", "an integer"),
                        reason -> assertThat(reason).contains("'2026-02-30 12:00 +0200'"),
                        reason -> assertThat(reason).contains("'1 mon'"),
                        reason -> assertThat(reason).contains("lost digits"));
        assertThat(read("{\"id\":1.23456789e+17}\n{\"id\": +1}\n").reasons())
                .satisfiesExactly(
                        reason -> assertThat(reason).contains("'1.23456789e+17'", "lost digits"),
                        reason -> assertThat(reason).isEqualTo("invalid JSON near '{\"id\": +1}'"));
    }

    private static String note(int id, String json) {
        return "{\"id\":" + id + ",\"note\":\"" + json + "\"}";
    }

    private ReadFile read(String text, String... options) throws IOException {
        return ReadFile.of(folder, SeatRecorder.SCHEMA.method("AddSeat"), SeatRecorder.TEXT, text, options);
    }

    /** Also checks that the rows would load again from the file of rejected rows. */
    private void assertLoads(String text, List<String> options, String... requests) throws IOException {
        ReadFile file = read(text, options.toArray(String[]::new));
        String[] forValues = options.stream()
                .filter(option -> option.matches("--(time|bytes|decimal|null).*"))
                .toArray(String[]::new);
        for (ReadFile each : List.of(file, read(file.asRejected(), forValues))) {
            assertThat(each.reasons()).as(text).isEmpty();
            assertThat(each.inputs().stream().map(input -> SeatRecorder.TEXT.formatInput(ByteBuffer.wrap(input))))
                    .as(text)
                    .containsExactlyElementsOf(
                            Stream.of(requests).map(SeatRecorder::request).toList());
        }
    }

    private void assertRefused(String text, String... parts) {
        assertThatThrownBy(() -> read(text))
                .as(text)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(parts);
    }
}
