package io.dsfm.service.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.TextFormat;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a new build means for clients and consumers. */
final class ChangesTest {

    private static final String PROTO = """
            name: 'a.proto' package: 'p'
            service { name: 'Bank'
              method { name: 'Pay' input_type: 'Request' output_type: 'Request' }
              method { name: 'Get' input_type: 'Request' output_type: 'Request' options { idempotency_level: NO_SIDE_EFFECTS } } }
            message_type { name: 'Request' field { name: 'part' number: 1 type_name: 'Part' } nested_type { name: 'Part' } }
            message_type { name: 'Paid'
              field { name: 'sum_due' number: 1 type: TYPE_INT64 }
              field { name: 'kind' number: 2 type_name: 'Kind' } }
            message_type { name: 'Order' nested_type { name: 'Placed' } }
            message_type { name: 'Spare' }
            enum_type { name: 'Kind' value { name: 'CASH' number: 0 } value { name: 'CARD' number: 1 } }
            """;

    private static Schema schema(String text) throws Exception {
        FileDescriptor[] imports = text.contains("dependency")
                ? new FileDescriptor[] {DurationProto.getDescriptor()}
                : new FileDescriptor[0];
        FileDescriptor file = FileDescriptor.buildFrom(TextFormat.parse(text, FileDescriptorProto.class), imports);
        return Schema.of(file.getServices().get(0), List.of(), List.of());
    }

    private static List<String> changes(byte[] earlier, Schema later) {
        return Changes.between(earlier, later).stream()
                .map(change -> change.impact() + " " + change.description())
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'Bank'          | 'Shop'                                         | BREAKING service p.Bank is now p.Shop
            NO_SIDE_EFFECTS | IDEMPOTENT                                     | BREAKING method Get is now a command
            name: 'Pay'     | options { idempotency_level: 1 } name: 'Pay'   | BREAKING method Pay is now a query
            'sum_due'       | 'sum_due' json_name: 'due'                     | BREAKING the JSON name of field p.Paid.sum_due was sumDue
            'sum_due'       | 'sum_due' default_value: '7'                   | BREAKING the default value of field p.Paid.sum_due
            'Spare'         | 'Spare' nested_type { name: 'Placed' }         | BREAKING events of p.Order.Placed are exported with the type p.Order.Placed instead of Placed
            nested_type { name: 'Placed' } | } message_type { name: 'Placed' | BREAKING event type Placed was p.Order.Placed, and is now p.Placed
            'Spare'         | 'Spare' nested_type { name: 'Part' }           | NOTICE events of p.Request.Part are exported
            'Pay'           | 'Send'                                         | BREAKING method Pay is renamed to Send
            'Pay' input_type: 'Request' | 'Send' input_type: 'Spare'         | NOTICE method Pay is removed
            'Paid'          | 'Settled'                                      | BREAKING message p.Paid is renamed to Settled
            'Spare'         | 'Other'                                        | NOTICE message p.Spare is removed
            field { name: 'sum_due' | reserved_name: 'sum_due' field { name: 'sum' | NOTICE field p.Paid.sum_due is renamed to sum
            'sum_due' number: 1 | 'other' number: 3                          | NOTICE field p.Paid.sum_due is removed
            'CARD' number: 1 | 'CHECK' number: 2                             | NOTICE value CARD of enum p.Kind is removed
            value { name: 'CARD' | reserved_name: 'CARD' value { name: 'VISA' | NOTICE value CARD of enum p.Kind is now VISA
            TYPE_INT64      | TYPE_STRING                                    | INCOMPATIBLE field number 1 of p.Paid is reused
            """)
    void namesEachChangeOnce(String old, String replacement, String expected) throws Exception {
        assertThat(PROTO).containsOnlyOnce(old);

        assertThat(changes(schema(PROTO).encode(), schema(PROTO.replace(old, replacement))))
                .singleElement()
                .asString()
                .startsWith(expected);
    }

    @Test
    void additionsAreNoChanges() throws Exception {
        String more = PROTO.replace("'Spare'", "'Spare' field { name: 'a' number: 1 type: TYPE_BOOL }")
                .replace("'Bank'", "'Bank' method { name: 'Ask' input_type: 'Spare' output_type: 'Spare' }");

        assertThat(changes(schema(PROTO).encode(), schema(more))).isEmpty();
        assertThat(changes(new byte[] {9}, schema(more))).isEmpty();
    }

    @Test
    void namesATableThatIsNoLongerDeclared() {
        byte[] earlier = Sketch.of("message Row", "table kept long Row", "table old long Row")
                .encode();

        assertThat(changes(earlier, Sketch.of("message Row", "table kept long Row")))
                .singleElement()
                .asString()
                .startsWith("UNUSED_STATE table old ");
    }

    @Test
    void aTopLevelEventKeepsItsTypeWhateverElseIsDeclaredOrImported() throws Exception {
        String before = PROTO + "message_type { name: 'Duration' }";
        Schema after = Schema.decode(schema(before.replace("'Spare'", "'Spare' nested_type { name: 'Paid' }")
                        + " dependency: 'google/protobuf/duration.proto'")
                .encode());

        assertThat(List.of("p.Paid", "p.Spare.Paid", "p.Duration", "google.protobuf.Duration", "p.Order.Placed"))
                .map(name -> after.eventName(after.message(name)))
                .containsExactly("Paid", "p.Spare.Paid", "Duration", "google.protobuf.Duration", "Placed");
        assertThat(changes(schema(before).encode(), after)).isEmpty();
    }

    @Test
    void aBuildWithAnEarlierLibraryKeepsItsTypes() throws Exception {
        Schema current = schema(PROTO.replace("'Spare'", "'Spare' nested_type { name: 'Paid' }"));
        byte[] earlier = Arrays.copyOf(current.encode(), current.encode().length - 1);

        Schema decoded = Schema.decode(earlier);

        assertThat(decoded.eventName(decoded.message("p.Paid"))).isEqualTo("p.Paid");
        assertThat(changes(earlier, current)).singleElement().asString().contains("BREAKING", "Paid instead of p.Paid");
    }
}
