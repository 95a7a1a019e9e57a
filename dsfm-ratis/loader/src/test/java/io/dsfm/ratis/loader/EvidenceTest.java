package io.dsfm.ratis.loader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Other cells confirm the usual reading of a file's format, but never choose another. In the tables, a tilde ends a line. */
final class EvidenceTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            id~"2,500"~"31,250"~"7,654,321" => "id":2500
            id~300.000~40.000~2500.000 => "id":300
            id;sold~2.500;~31.250;~7.654.321; => "id":2500
            price~"2,500"~"3,500"~"1,234.5" => "price":2500
            price~"2,500"~12.5 => "price":2500
            id\tprice~\t1.125~\t1.250~\t0.875 => "price":1.125
            id\tprice~\t1.125~\t1.375~\t1.25 => "price":1.125
            id;price~;1,899~;1,759~;1,8 => "price":1.899
            id;price~;1,500~;2,25 => "price":1.5
            price~"2,5"~3.5 => "price":2.5
            price~1.500~750~0.25 => "price":1.5
            price,next.price~1.125,~3.5,~2.5,"2,5" => "price":1.125
            id,note~,HQ\\ben => "note":"HQ\\\\ben"
            id;note~1;\\\\nas\\team => "id":1,"note":"\\\\\\\\nas\\\\team"
            id|note~1|HQ\\ben => "id":1,"note":"HQ\\\\ben"
            id\tnote~1\tHQ\\tom~2\tHQ\\ron~3\tHQ\\eve => "id":1,"note":"HQ\\\\tom"
            note~HQ\\tom~HQ\\eve => "note":"HQ\\\\tom"
            {"note":"a\\\\t"}~{"note":"a\\\\n"}~{"note":"a\\\\e"} => "note":"a\\\\t"
            id\tnote~1\t"a"~2\t"b" => "id":1,"note":"a"
            id\tnote~1\t"a"~2\tb~3\t"c\td" => "id":1,"note":"a"
            id\tnote~1\t"Big" Joe~2\tb => "id":1,"note":"\\"Big\\" Joe"
            price\tnote\tid~\t\t1 => "id":1
            id,price,note~1,500,a,~2,700,b, => "id":1,"price":500,"note":"a"
            owner_name,note,id~a,"b, c~d, e",1 => "owner_name":"a","note":"b, c\\nd, e","id":1
            note,price~NA,1~DE, => "note":"NA","price":1
            "id","note"~1,NA~2,"a" => "id":1
            "id","note"~"1",""~"2","a" => "id":1
            next~{'note': None}~{'note': 'a'} => "next":{}
            note , id~a    , 1 => "note":"a","id":1
            note, id~a   ,  1 => "note":"a","id":1
            id,note~1,a,~2,b, => "id":1,"note":"a"
            code~q83vEjRW => "code":"q83vEjRW"
            code~AAAA~AQID~AGE= => "code":"AAAA"
            {"code":"AQID"} => "code":"AQID"
            code~\\x0012~\\x0013~\\xff00 => "code":"ABI="
            at~0~86400000~1782900000000 => "at":"1970-01-01T00:00:00Z"
            at~2026-07-01+02:00 => "at":"2026-06-30T22:00:00Z"
            """)
    void loadsAPlainFileWithoutOptions(String lines, String firstRequest) throws IOException {
        assertFirstRequest(lines, firstRequest);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            id;price~;1.125~;0.875~;2.5 => --decimal
            id\tprice~\t1,125~\t0,875~\t2,5 => --decimal
            id;price~;1.125~;1.375~;1,5 => --decimal
            id;sold~1,000;~10,00; => --decimal
            price~"2,500"~"7,654,321"~"2,5" => since line 4
            price~"1,234.5"~"10,00" => since line 3
            id,price~1,1.500~2,750~3,12.345 => since line 3
            id|note~1|one\\ntwo => --dialect
            id,note~1,C:\\\\data => --dialect
            {"note": "C:\\\\\\\\data"} => --dialect
            id,note~1,"a~2,b"~3,"c,d" => whole rows
            note,price~NA,~a,NA => since line 3
            note,price~\\N, => --null
            "id","note"~1,NA~2,"a"~3,b => since line 4
            "id","price","note"~1,"",""~2,3,NA => since line 3
            next~{'note': None}~{'note': 'a'}~{'note': b} => since line 4
            code~cafe~beef~AGE= => --bytes
            code~AGE=~00112233445566778899aabbccddeeff => --bytes
            code~AGE=~\\x00a => since line 3
            code~USER0001~USER0002 => --bytes
            id~1.000~25.000~5.0 => --decimal
            id;sold~1,000;~2,000;~0,00; => --decimal
            price,next.price~"1,799","2,5"~0.0,"3,5" => --decimal
            price\tnext.price~1.500\t2,50~2.250\t3,10~1.5\t4,20 => --decimal
            owner_name,note~"a,b~c,d~5",e~"f, g",h => whole rows
            owner_name\tnote~a\t"~b\t"~c\t"d ""e"" f" => whole rows
            note,price~NULL,5~NULL,6~a, => --null
            note,price~NA,5~NA,6~a, => --null
            note\tkind~NULL\tPLAIN~a\t => --null
            note\tprice~a\\nb\t5~C:\\\\data\t => --dialect
            id\tnote~1\ta\\nb~2\tO\\'Brien => --dialect
            at~4102444800~253402300799 => --time-unit
            at~1782900000000~1782900000 => --time-unit
            """)
    void refusesAFileThatMayNeedAnotherReading(String lines, String advice) {
        assertThatThrownBy(() -> read(lines)).hasMessageContaining(advice);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            id;price~;1,234~;2,345~;3,45 => "price":1.234 => --decimal comma is assumed
            id~500.000~1500.000~20.000 => "id":500 => --decimal point is assumed
            id;price~;1,234~;2,345~;3,45~;4,56~;5,67 => "price":1.234 => --decimal comma is assumed
            price~1.500~2.250~0 => "price":1.5 => --decimal point is assumed
            price~1.125~750 => "price":1.125 => --decimal point is assumed
            id\tnote~1\t"a"~2\t"b" => "id":1,"note":"a" => --dialect csv is assumed
            code~UserName => "code":"UserName" => --bytes text
            price~"1,500"~"2,500"~0.75 => "price":1500 => --decimal point is assumed
            note,price~NA,1~DE, => "note":"NA","price":1 => --null '' is assumed
            id\tnote~1\t~2\ta => "id":1 => --dialect copy
            id|note~1|~2|a => "id":1 => --dialect copy
            id, note~1, a ~2, b => "id":1,"note":"a" => --spaces keep
            {"code":"AAAA"}~{"code":"abcd"} => "code":"AAAA" => --bytes hex
            """)
    void warnsIfTheEvidenceIsWeak(String lines, String firstRequest, String advice) throws IOException {
        assertFirstRequest(lines, firstRequest);
        assertThat(notices(lines.replace('~', '\n'))).singleElement().asString().contains("warning", advice);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            id\tprice~\t1.500~\t2.250~\t3.750~\t1.50~\t2.25~\t3.75 => "price":1.5 => --decimal=point
            price~"2,500"~12.5 => "price":2500 => --decimal=point
            id\tnote~1\t"a"~2\tb~3\t"#1" => "id":1,"note":"a" => --dialect=csv
            id\tnote~1\t"Well, yes"~2\tb => "id":1,"note":"Well, yes" => --dialect=csv
            id\tnote~1\t\\N~2\tb => "id":1 => --dialect=copy
            id,note~1,Q:\\nfoo => "id":1,"note":"Q:\\\\nfoo" => --dialect=csv
            code~size~mode~page~was= => "code":"size" => --bytes=base64
            """)
    void warnsOfAReadingThatMayBeChanceUntilAnOptionChoosesIt(String lines, String firstRequest, String option)
            throws IOException {
        String text = lines.replace('~', '\n');

        assertFirstRequest(lines, firstRequest);
        assertThat(notices(text)).singleElement().asString().contains("warning: line 2", option.replace('=', ' '));
        assertThat(notices(text, option)).isEmpty();
    }

    @Test
    void warnsOfAnEmptyCellInAFileWithoutAHeaderThatMayBeFromCopy() throws IOException {
        String columns = "--columns=id,note";

        assertThat(notices("1,\n2,a\n", columns)).singleElement().asString().contains("empty text (--dialect copy)");
        assertThat(notices("1,\n2,\"a,b\"\n", columns)).isEmpty();
    }

    @Test
    void anEscapedNullInAColumnOfNumbersConfirmsThoseInText() throws IOException {
        assertThat(notices("id\tnote\n1\t\\N\n\\N\tb\n")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", textBlock = """
            id\tprice~ => 1\t1.234~ => 1\t3.45
            id;price~ => 1;1,234~ => 1;3,4
            price;id~ => 1;2,000~ => 1;0,00
            price;id~ => 1;2,000~ => 1;1500,000
            """)
    void oneTypoDoesNotSettleALongColumn(String header, String row, String typo) {
        assertThatThrownBy(() -> read(header + row.repeat(200) + typo)).hasMessageContaining("--decimal");
    }

    @Test
    void oneShortCellInTenLetsThreeDecimalsLoadWithAWarning() throws IOException {
        String tenRows = "1\t1.085\n".repeat(9) + "1\t1.34\n";

        assertThat(notices("id\tprice\n" + tenRows.repeat(20)))
                .singleElement()
                .asString()
                .contains("--decimal point is assumed");
    }

    @Test
    void doesNotWarnOfAReadingThatAnotherCellOrTheWriterProves() throws IOException {
        assertThat(notices("price,next.price\n1.500,0.25\n750,\n")).isEmpty();
        assertThat(notices("id\tprice\n\\N\t1.500\n2\t750\n")).isEmpty();
        assertThat(notices("code\nUserName\nAGE=\n")).isEmpty();
    }

    @Test
    void warnsOfAnEnumValueThatMayBeANullMarker() throws IOException {
        List<String> notices = new ArrayList<>();

        assertThat(firstRequest("plan\nNone\n", notices::add)).isEqualTo("{\"plan\":\"NONE\"}");
        assertThat(notices).singleElement().asString().contains("warning", "--null 'None'");
    }

    @Test
    void anUnquotedCommaInEveryRowIsNotATrailingSeparator() throws IOException {
        assertThat(read("id,price,note~1,1,500,~2,12,000,").reasons()).hasSize(2);
        assertThat(read("owner_name,note~Doe, Jo,~Roe, Al,").reasons()).hasSize(2);
    }

    @Test
    void theLastRowOfALongFileConfirmsOrContradicts() throws IOException {
        String doubtful = "price~" + "\"2,500\"~".repeat(10_000);

        assertFirstRequest(doubtful + "\"7,654,321\"", "\"price\":2500");
        assertThatThrownBy(() -> read(doubtful + "\"7,654,321\"~\"2,5\"")).hasMessageContaining("since line 10003");
    }

    @Test
    void theEmptyCellOfASpreadsheetIsAMissingValue() throws IOException {
        assertFirstRequest("id\tnote\r~1\t\r", "\"id\":1");
    }

    @Test
    void aDumpLosesItsApostrophesAlsoIfItsKeyIsLoaded() throws IOException {
        assertThat(firstRequest("\ufeffkey\n'007\n")).isEqualTo("{\"key\":\"007\"}");
    }

    @ParameterizedTest
    @CsvSource({"plan,tier-1,TIER_1", "plan,e-mail,EMAIL", "plan,None,NONE", "plan,v1-2,v1-2", "step,by-1,by-1"})
    void findsAnEnumValueUnlessAHyphenHasAMeaning(String field, String cell, String name) throws IOException {
        assertThat(firstRequest(field + "\n" + cell)).isEqualTo("{\"" + field + "\":\"" + name + "\"}");
    }

    @Test
    void rowsWithAStraySeparatorStayRejectedAmongTheRejectedRows() throws IOException {
        ReadFile file = read("id,price,note~1,1,500,~2,2,500,~3,7,");
        List<String> rejected = file.asRejected().lines().limit(3).toList();

        assertThat(file.reasons()).hasSize(2);
        assertThat(read(String.join("~", rejected)).reasons()).hasSize(2);
    }

    @Test
    void warnsOfBackslashesThatOnlyTheFormatSettles() throws IOException {
        assertThat(notices("id,note\n1,HQ\\tom\n")).singleElement().asString().contains("line 2", "--dialect copy");
        assertThat(notices("{\"note\": \"HQ\\\\tom\"}"))
                .singleElement()
                .asString()
                .contains("--dialect copy");
        assertThat(notices("id,note\n1,HQ\\tom\n2,HQ\\eve\n")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            id,note,price~1,"CORP\\\\ann",\\N~2,"Smith, Bob",5 => CORP\\\\ann
            id,note,price~1,"a\\0b",~2,"Smith, Bob",\\N => a\\0b
            "id","note","price"~1,"CORP\\\\ann",\\N => CORP\\\\ann
            id;note;price~1;"a;\\\\b";\\N => a;\\\\b
            """)
    void warnsOfBackslashesBesideAnEscapedNullAndKeepsThem(String file, String note) throws IOException {
        assertThat(notices(file.replace('~', '\n')))
                .singleElement()
                .asString()
                .contains("warning: line 2, column 'note' has '" + note + "'", "has '\\N'", "--dialect csv");
        assertFirstRequest(file, "\"id\":1,\"note\":\"" + note.replace("\\", "\\\\") + "\"");
    }

    @Test
    void onlyTheDialectSaysThatBackslashesBesideAnEscapedNullAreText() throws IOException {
        String file = "id,note,price\n1,\"CORP\\\\ann, Sales\",\\N\n";

        assertThat(notices(file, "--null=\\N")).singleElement().asString().contains("may be escapes");
        assertThat(notices(file, "--dialect=csv")).isEmpty();
        assertThat(notices(file.replace("\\N", "5"))).isEmpty();
        assertThat(notices("id,note,price\n1,\"Smith, Bob\",\\N\n")).isEmpty();
        assertThat(notices("id\tnote\tprice\n1\tCORP\\\\ann\t\\N\n")).isEmpty();
    }

    @Test
    void otherLinesConfirmTheEncodingOfOneThatIsAlsoUtf8() throws IOException {
        assertThat(notices("note\nJOSÉ’S\nMüller\nKöln\n"))
                .singleElement()
                .asString()
                .contains("windows-1252");
    }

    private List<String> notices(String text, String... options) throws IOException {
        List<String> notices = new ArrayList<>();
        input(text, "windows-1252", options)
                .rows(SeatRecorder.SCHEMA.method("AddSeat").getInputType(), notices::add)
                .close();
        return notices;
    }

    private String firstRequest(String text) throws IOException {
        return firstRequest(text, notice -> {});
    }

    private String firstRequest(String text, Consumer<String> notices) throws IOException {
        var schema = SeatRecorder.parse("""
                name: 'plans.proto' syntax: 'proto3'
                enum_type {
                  name: 'Plan'
                  value { name: 'EMAIL' number: 0 } value { name: 'TIER_1' number: 1 }
                  value { name: 'NONE' number: 2 } value { name: 'V12' number: 3 }
                }
                enum_type { name: 'Step' value { name: 'BY_1' number: 0 } value { name: 'BY_MINUS_1' number: 1 } }
                message_type {
                  name: 'Row'
                  field { name: 'key' number: 1 type: TYPE_STRING }
                  field { name: 'plan' number: 2 type_name: 'Plan' }
                  field { name: 'step' number: 3 type_name: 'Step' }
                }
                service { name: 'Plans' method { name: 'Put' input_type: 'Row' output_type: 'Row' } }
                """);
        try (RowFile rows = input(text, "UTF-8").rows(schema.method("Put").getInputType(), notices)) {
            return rows.request(rows.next()).toString();
        }
    }

    private InputFile input(String text, String encoding, String... options) throws IOException {
        Path file = Files.writeString(folder.resolve("rows"), text, Charset.forName(encoding));
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.add("--file=" + file);
        return CommandLine.populateCommand(new InputFile(), arguments.toArray(String[]::new));
    }

    private void assertFirstRequest(String lines, String members) throws IOException {
        ReadFile file = read(lines);
        assertThat(file.reasons()).isEmpty();
        assertThat(SeatRecorder.TEXT.formatInput(ByteBuffer.wrap(file.inputs().get(0))))
                .isEqualTo(SeatRecorder.request("{" + members + "}"));
    }

    private ReadFile read(String lines) throws IOException {
        String text = lines.replace('~', '\n') + "\n";
        return ReadFile.of(folder, SeatRecorder.SCHEMA.method("AddSeat"), SeatRecorder.TEXT, text);
    }
}
