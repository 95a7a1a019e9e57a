package io.dsfm.service.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.TextFormat;
import io.dsfm.service.fixture.Shapes;
import io.dsfm.service.fixture.Shapes2;
import io.dsfm.service.fixture.Shapes2023;
import io.dsfm.service.schema.Schema.TableType;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which changes between versions are compatible. */
final class CatalogTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            int64 a 1                            | int64 a 1, string b 2
            int64 a 1, string b 2                | string b 2, int64 a 1
            int64 a 1                            | int64 b 1, reserved a
            int64 a 1                            | string a 2, reserved 1
            oneof:x int64 a 2                    | oneof:x int64 b 1, oneof:x int64 a 2
            oneof:x int64 a 1, oneof:x int64 b 2 | oneof:y int64 b 2
            Row a 1                              | Row a 1, repeated Row b 2
            """)
    void acceptsAndGoesBackAndForth(String old, String now) throws IOException {
        Catalog both = Catalog.of(row(old)).evolve(row(now));

        assertThat(both.evolve(row(old)).evolve(row(now)).encode()).isEqualTo(both.encode());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            int64 a 1 | string b 1 | field number 1 of Row is reused: it was 'int64 a', and is now 'string b' (add a field
            int32 a 1 | int64 a 1 | it was 'int32 a', and is now 'int64 a'
            int64 a 1 | int64 b 1 | is now 'int64 b' (use a new number, or declare a rename with 'reserved "a";')
            int64 a 1 | string b 1, reserved a | field number 1 of Row is reused
            int64 a 1, int64 b 2 | int64 b 1, int64 a 2 | field number 2 of Row is reused
            int64 a 1 | int64 a 2 | field Row.a had number 1, and now has 2
            int64 a 1 | repeated int64 a 1 | the cardinality of field Row.a = 1 was singular, and is now repeated
            int64 a 1 | optional int64 a 1 | was singular, and is now optional
            int64 a 1 | oneof:x int64 a 1 | field Row.a = 1 has moved into a oneof
            oneof:x int64 a 1 | int64 a 1 | field Row.a = 1 has moved out of a oneof
            oneof:x int64 a 1, oneof:y int64 b 2 | oneof:x int64 a 1, oneof:x int64 b 2 | Row.b = 2 has moved to another
            oneof:x int64 a 1, oneof:x int64 b 2 | oneof:x int64 a 1, oneof:y int64 b 2 | Row.b = 2 has moved to another
            required int64 a 1 | required int64 a 1, required int64 b 2 | field Row.b is new and required
            required int64 a 1, required int64 b 2 | required int64 a 1 | required field Row.b is missing
            """)
    void rejects(String old, String now, String problem) {
        assertThatThrownBy(() -> Catalog.of(row(old)).evolve(row(now)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(problem);
    }

    @Test
    void remembersWhatAVersionRemovedOrRenamed() throws IOException {
        Catalog catalog = Catalog.decode(Catalog.of(row("int64 a 1, int64 b 2"))
                .evolve(row("int64 c 1, reserved a"))
                .evolve(Sketch.of())
                .encode());

        assertThatThrownBy(() -> catalog.evolve(row("int64 d 1, reserved a, int64 e 2")))
                .hasMessageContainingAll("'reserved \"a\", \"c\";'", "it was 'int64 b', and is now 'int64 e'");
    }

    @Test
    void enumValuesFollowTheRulesOfFields() throws IOException {
        Catalog catalog = Catalog.of(colors("NONE 0, RED 1")).evolve(colors("NONE 0, BLUE 2"));

        catalog.evolve(colors("NONE 0, CRIMSON 1, reserved RED")).evolve(colors("NONE 0, RED 1"));
        catalog.evolve(colors("NONE 0, RED 3, reserved 1"));
        assertThatThrownBy(() -> catalog.evolve(colors("NONE 0, GREEN 1, BLUE 3")))
                .hasMessageContainingAll(
                        "number 1 of enum Color is reused: it was RED, and is now GREEN",
                        "value BLUE of enum Color had number 2, and now has 3");
    }

    @Test
    void namesEveryProblemAndChangesNothing() {
        Catalog catalog = Catalog.of(Sketch.of(
                "message A", "message B", "message T: int64 a 1", "table t long A", "rpc Put A A", "timer T"));
        byte[] before = catalog.encode();

        assertThatThrownBy(() -> catalog.evolve(Sketch.of(
                        "message A", "message B", "message T: bool a 1", "table t string B", "rpc Put B B", "timer T")))
                .hasMessageContainingAll(
                        "the key type of table t was long, and is now string",
                        "the row type of table t was A, and is now B",
                        "the request type of method Put was A, and is now B",
                        "the reply type of method Put was A, and is now B",
                        "field number 1 of T is reused");
        assertThat(catalog.encode()).isEqualTo(before);
    }

    @Test
    void checksTypesThatOnlyEventsUseEvenAfterAVersionWithoutThem() throws IOException {
        Catalog catalog = Catalog.of(Sketch.of("message Paid: int64 cents 1, Kind kind 2", "enum Kind: CARD 0"))
                .evolve(Sketch.of());

        catalog.evolve(Sketch.of("message Paid: int64 cents 1, string note 3"));
        assertThatThrownBy(() ->
                        catalog.evolve(Sketch.of("message Paid: int64 account 1, Kind kind 2", "enum Kind: CASH 0")))
                .hasMessageContainingAll("field number 1 of Paid is reused", "number 0 of enum Kind is reused");
    }

    @Test
    void checksImportedFilesUnlessTheyOnlyServeCustomOptions() throws Exception {
        Catalog catalog = Catalog.of(importing("old"));

        assertThatThrownBy(() -> catalog.evolve(importing("new")))
                .hasMessageContainingAll("of Event is reused", "of Event.Nested is reused", "of Own is reused")
                .hasMessageNotContainingAny("Rule", "Annotation");
    }

    @Test
    void aDroppedTableFreesItsNameButNotItsRowTypeWhichEventsMayHave() throws IOException {
        Catalog catalog = Catalog.of(row("int64 a 1"));
        Schema next = Sketch.of("message Other: bool b 1", "table rows string Other");

        catalog.withoutTable("rows").evolve(next);
        assertThatThrownBy(() -> catalog.withoutTable("other").evolve(next)).hasMessageContaining("table rows");
        assertThatThrownBy(() -> catalog.withoutTable("rows").evolve(row("bool b 1")))
                .hasMessageContaining("field number 1 of Row is reused");
    }

    @Test
    void aSchemaPassesBetweenBuilds() {
        Schema schema = Schema.of(
                Shapes.getDescriptor().getServices().get(0),
                List.of(new TableType("old", "long", Shapes2.Old.getDescriptor())),
                List.of(Shapes2023.Modern.getDescriptor()));
        byte[] catalog = Catalog.of(schema).encode();

        assertThat(Catalog.of(Schema.decode(schema.encode())).encode()).isEqualTo(catalog);
        assertThatThrownBy(() -> Schema.decode(new byte[0])).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Catalog.decode(Arrays.copyOf(catalog, catalog.length - 1)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static Schema row(String fields) {
        return Sketch.of("message Row: " + fields, "table rows long Row");
    }

    /** A service that imports a file of events and a library of options. Each message has one field with this name. */
    private static Schema importing(String field) throws Exception {
        String fields = "field {name: '" + field + "' number: 1 type: TYPE_INT64}";
        String option = " extension {name: 'option' extendee: '.google.protobuf.FieldOptions' type: TYPE_BOOL number: ";
        FileDescriptor descriptors = DescriptorProtos.getDescriptor();
        FileDescriptor rules = file("name: 'rules' message_type {name: 'Rule' " + fields + "}");
        FileDescriptor options = file(
                "name: 'options' package: 'library' message_type {name: 'Annotation' " + fields + "}" + option
                        + "5000}",
                descriptors,
                rules);
        FileDescriptor events = file("name: 'events' message_type {name: 'Event' " + fields
                + " nested_type {name: 'Nested' " + fields + "}}");
        FileDescriptor service = file(
                "name: 'service' service {name: 'S'} message_type {name: 'Own' " + fields + "}" + option + "5001}",
                descriptors,
                options,
                events);
        return Schema.of(service.getServices().get(0), List.of(), List.of());
    }

    private static FileDescriptor file(String text, FileDescriptor... imports) throws Exception {
        FileDescriptorProto.Builder file = TextFormat.parse(text, FileDescriptorProto.class).toBuilder();
        Arrays.stream(imports).map(FileDescriptor::getName).forEach(file::addDependency);
        return FileDescriptor.buildFrom(file.build(), imports);
    }

    private static Schema colors(String values) {
        return Sketch.of("enum Color: " + values, "message In: Color c 1", "message Row: In in 1", "rpc Put Row Row");
    }
}
