package io.dsfm.ratis.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.GroupHistory.Answer;
import io.dsfm.ratis.loader.RowFile;
import io.dsfm.ratis.proto.HistoryRequest;
import io.dsfm.ratis.proto.VersionHistory;
import io.dsfm.ratis.proto.VersionSchema;
import io.dsfm.ratis.proto.VersionSpan;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Which schema decodes which result. */
final class GroupFormatsTest {

    private record Format(String source, int version) implements TextFormat {}

    private record Jar(
            String application, String variant, int specificationVersion, byte[] schema, TextFormat textFormat)
            implements StateMachineProvider {

        @Override
        public StateMachine create() {
            throw new AssertionError("a command executes nothing");
        }
    }

    /** A node with spans such as "0:1 11:2". An older node has none. */
    private record Node(String spans, long throughIndex, int active, Set<Integer> schemas) {

        Answer answer(HistoryRequest request) {
            VersionHistory.Builder history =
                    VersionHistory.newBuilder().setActiveVersion(active).setThroughIndex(throughIndex);
            for (String span : spans.isEmpty() ? new String[0] : spans.split(" ", -1)) {
                String[] parts = span.split(":", -1);
                history.addSpans(VersionSpan.newBuilder()
                        .setFirstIndex(Long.parseLong(parts[0]))
                        .setVersion(Integer.parseInt(parts[1])));
            }
            int version = request.getSchemaOf() == 0 ? active : request.getSchemaOf();
            if (request.hasSchemaOf() && schemas.contains(version)) {
                history.addSchemas(VersionSchema.newBuilder()
                        .setVersion(version)
                        .setSchema(ByteString.copyFrom(new byte[] {(byte) version})));
            }
            return new Answer(Welcome.newBuilder().setNode(toString()).build(), history.build(), !spans.isEmpty());
        }
    }

    private final class Nodes implements GroupFormats.Source {

        @Override
        public List<Answer> ask(HistoryRequest request, Predicate<Answer> suffices) throws CommandException {
            requests++;
            if (nodes.isEmpty()) {
                throw new CommandException(ExitCode.UNREACHABLE, "no node can be reached");
            }
            List<Answer> all = nodes.stream().map(node -> node.answer(request)).toList();
            return all.stream().filter(suffices).findFirst().map(List::of).orElse(all);
        }

        @Override
        public long losses() {
            return 0;
        }

        @Override
        public void close() {}
    }

    private final List<Node> nodes = new ArrayList<>();
    private final List<StateMachineProvider> jars = new ArrayList<>();
    private final GroupFormats formats =
            new GroupFormats(new Nodes(), schema -> Optional.of(ofGroup(schema[0])), () -> jars);
    private int requests;

    private static TextFormat ofGroup(int version) {
        return new Format("group", version);
    }

    private TextFormat install(int version) {
        jars.add(new Jar("app", "heap", version, new byte[1], new Format("jar", version)));
        return new Format("jar", version);
    }

    @Test
    void usesTheVersionThatExecutedTheEntryWhateverJarsThereAre() throws Exception {
        install(1);
        install(3);
        nodes.add(new Node("0:1", 9, 1, Set.of(1)));
        assertThat(formats.active()).contains(ofGroup(1));
        assertThat(formats.at(9)).containsExactly(ofGroup(1));
        assertThat(requests).isEqualTo(1);

        nodes.set(0, new Node("0:1 10:0 11:2 20:0 21:1", 30, 1, Set.of(1, 2)));

        assertThat(formats.at(11)).containsExactly(ofGroup(2));
        assertThat(formats.at(21)).containsExactly(ofGroup(1));
    }

    @Test
    void asksTheOtherNodesForWhatANewNodeHasNotSeen() throws Exception {
        nodes.add(new Node("15:2", 30, 2, Set.of(2)));
        nodes.add(new Node("0:1 10:0 11:2", 12, 2, Set.of(1, 2)));

        assertThat(formats.at(5)).containsExactly(ofGroup(1));
    }

    @Test
    void offersEveryVersionForEntriesThatNoNodeKnowsAndAsksOnlyOnce() throws Exception {
        TextFormat oldest = install(1);
        nodes.add(new Node("15:2 20:0 21:3", 30, 3, Set.of(2, 3)));

        assertThat(formats.at(5)).containsExactly(ofGroup(2), ofGroup(3), oldest);
        requests = 0;
        assertThat(formats.at(14)).hasSize(3);
        assertThat(formats.at(15)).containsExactly(ofGroup(2));
        assertThat(requests).isZero();
    }

    @Test
    void followsAVersionThatBecomesActiveWhileACommandRuns() throws Exception {
        nodes.add(new Node("0:1", 9, 1, Set.of(1)));
        Formats command = new Formats(formats.active().orElseThrow(), formats);
        assertThat(command.refresh()).isFalse();

        nodes.set(0, new Node("0:1 11:2", 12, 2, Set.of(1, 2)));

        assertThat(command.refresh()).isTrue();
        assertThat(command.active()).isEqualTo(ofGroup(2));
        assertThat(command.ofVersion(1)).isEqualTo(ofGroup(1));

        nodes.set(0, new Node("0:1 11:2 21:3", 22, 3, Set.of(1, 2, 3)));

        assertThat(command.parse(format -> {
                    RowFile.require(format.equals(ofGroup(3)), "unknown field");
                    return new byte[] {3};
                }))
                .containsExactly(3);
    }

    @Test
    void usesTheJarsForOlderNodes() throws Exception {
        List<TextFormat> both = List.of(install(1), install(2));
        nodes.add(new Node("", 0, 1, Set.of()));

        assertThat(formats.active()).isEmpty();
        assertThat(formats.at(5)).isEqualTo(both);
    }

    @Test
    void doesNotGuessWhileTheNodeThatKnowsIsAway() throws Exception {
        assertThatThrownBy(() -> formats.at(12)).hasMessageContaining("no node can be reached");
        nodes.add(new Node("0:1 10:0 11:2", 12, 1, Set.of(1)));
        assertThatThrownBy(() -> formats.at(12)).hasMessageContaining("schema of version 2");
        assertThatThrownBy(() -> formats.at(13)).hasMessageContaining("has committed the entry: index=13");

        nodes.add(new Node("0:1 10:0 11:2", 13, 2, Set.of(1, 2)));

        assertThat(formats.at(13)).containsExactly(ofGroup(2));
    }
}
