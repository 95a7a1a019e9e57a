package io.dsfm.ratis.network.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.proto.Status;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Which texts of the status each right sees. A new text field fails here until somebody decides that it is public. */
final class StatusFilterTest {

    private static final List<String> PUBLIC = List.of("""
        Status.group Status.node Status.application Status.role Status.group_identity Status.warnings Status.ready_reason Status.wait_reason Status.rejections
        Status.ancestors Status.former_members Leader.node Leader.client_address Leader.trouble MemberStatus.node MemberStatus.raft_address
        MemberStatus.client_address MemberStatus.http_address CommandProgress.activity MetricsEntry.key
        InstanceStatus.variant InstanceStatus.state InstanceStatus.name InstanceFault.kind InstanceFault.call
        InstanceFault.method InstanceFault.cause InstanceFault.stack InstanceFault.description Status.dsfm_version
        Status.unrestoring_variants\
        """.split("\\s", -1));

    private static final List<String> FOR_OPERATORS =
            List.of("Status.last_denial", "Status.snapshot_trouble", "CandidateStatus.trouble");

    private static final List<String> DATA =
            List.of("Status.last_divergence", "Status.last_divergence_input", "Status.last_divergence_outputs");

    @Test
    void onlyPublicTextsRemainWithoutARightThatReadsAllData() {
        assertThat(shown(Set.of(Right.SUBMIT, Right.QUERY, Right.FOLLOW))).hasSameElementsAs(PUBLIC);
        for (Right right : List.of(Right.ADMINISTER, Right.DEPLOY)) {
            assertThat(shown(Set.of(right))).containsAll(FOR_OPERATORS).doesNotContainAnyElementsOf(DATA);
        }
        assertThat(shown(Set.of(Right.INSPECT))).containsAll(FOR_OPERATORS).containsAll(DATA);
    }

    @Test
    void aDivergenceKeepsItsPlaceAndKind() {
        Status status = Status.newBuilder()
                .setLastDivergence("sequence=7, index=9, first=0:a, other=1:b: outputs differ: first=07, other=08")
                .build();

        assertThat(StatusFilter.apply(status, Set.of()).getLastDivergence())
                .startsWith("sequence=7, index=9, first=0:a, other=1:b: outputs differ; ")
                .endsWith("the right 'inspect'");
    }

    @Test
    void aHealthyNodeReportsNoProblem() {
        assertThat(StatusFilter.apply(Status.getDefaultInstance(), Set.of())).isEqualTo(Status.getDefaultInstance());
    }

    private static Set<String> shown(Set<Right> rights) {
        String text =
                StatusFilter.apply((Status) filled(Status.newBuilder()), rights).toString();
        Set<String> names = new TreeSet<>();
        Pattern.compile("<(\\w+\\.\\w+)>").matcher(text).results().forEach(found -> names.add(found.group(1)));
        return names;
    }

    /** Sets every text field, at any depth, to its own name. */
    private static Message filled(Message.Builder builder) {
        for (FieldDescriptor field : builder.getDescriptorForType().getFields()) {
            Object value = switch (field.getJavaType()) {
                case STRING -> "<" + field.getContainingType().getName() + "." + field.getName() + ">";
                case MESSAGE -> filled(builder.newBuilderForField(field));
                default -> null;
            };
            if (value != null) {
                builder.setField(field, field.isRepeated() ? List.of(value) : value);
            }
        }
        return builder.build();
    }
}
