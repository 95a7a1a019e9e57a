package io.dsfm.service.text;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.dsfm.service.fixture.LedgerProto;
import io.dsfm.service.schema.Catalog;
import io.dsfm.service.schema.CatalogTypes;
import io.dsfm.service.schema.Schema;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CatalogTypesTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theCatalogAlonePrintsEveryFieldTypeAsTheSchemaDoes(boolean isProto2) throws Exception {
        Descriptor type = isProto2 ? EveryType.PROTO2 : EveryType.PROTO3;
        Schema schema = Schema.of(
                LedgerProto.getDescriptor().getServices().get(0),
                List.of(new Schema.TableType("t", "long", type)),
                List.of());
        Map<String, Descriptor> rebuilt = CatalogTypes.of(Catalog.of(schema));
        RandomMessages random = new RandomMessages(type, 1);

        for (FieldDescriptor field : type.getFields()) {
            byte[] row = random.with(field).toByteArray();
            assertThat(JsonMessages.tree(JsonMessages.show(rebuilt.get(type.getFullName()), row, rebuilt::get)))
                    .isEqualTo(JsonMessages.tree(JsonMessages.show(type, row, schema::message)));
        }
    }
}
