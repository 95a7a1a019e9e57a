package io.dsfm.check.project;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.statemachine.testkit.MaelstromCall;
import io.dsfm.statemachine.testkit.MaelstromMapping;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The search for a workload's mapping finds exactly one, or says what to do. */
final class MappingTest {

    @TempDir
    private Path classes;

    abstract static class Base implements MaelstromMapping {
        @Override
        public String workload() {
            return "lin-kv";
        }

        @Override
        public MaelstromCall call(String type, Map<String, Object> request) {
            return MaelstromCall.immediate(Map.of());
        }
    }

    static final class Registers extends Base {}

    static final class OtherRegisters extends Base {}

    static final class Sets extends Base {
        @Override
        public String workload() {
            return "g-set";
        }
    }

    static final class Broken extends Base {
        Broken() {
            throw new IllegalStateException("no codec");
        }
    }

    private Project projectWith(Class<?>... types) throws IOException {
        for (Class<?> type : types) {
            String file = type.getName().replace('.', '/') + ".class";
            Files.createDirectories(classes.resolve(file).getParent());
            Files.copy(Path.of("target/test-classes", file), classes.resolve(file));
        }
        return new Project(List.of(classes), List.of());
    }

    @Test
    void theWorkloadSelectsTheMapping() throws Exception {
        Project project = projectWith(Base.class, Registers.class, Sets.class);

        assertThat(Mapping.find(project, "g-set", "").className()).isEqualTo(Sets.class.getName());
        assertThatThrownBy(() -> Mapping.find(project, "lin-kw", ""))
                .hasMessageContainingAll("no MaelstromMapping for the workload 'lin-kw'", "g-set=", "lin-kv=");
    }

    @Test
    void severalMappingsOfAWorkloadNeedAName() throws Exception {
        Project project = projectWith(Base.class, Registers.class, OtherRegisters.class);

        assertThatThrownBy(() -> Mapping.find(project, "lin-kv", "")).hasMessageContaining("set --class to one of");
        assertThat(Mapping.find(project, "lin-kv", "Registers").className()).isEqualTo(Registers.class.getName());
        assertThatThrownBy(() -> Mapping.find(project, "lin-kv", "Sets"))
                .hasMessageContaining("--class is 'Sets', which is no compiled MaelstromMapping");
    }

    @Test
    void aProjectWithoutAMappingIsSentToTheGuide() {
        assertThatThrownBy(() -> Mapping.find(projectWith(), "lin-kv", ""))
                .hasMessageContainingAll("found no MaelstromMapping in [" + classes, "docs/start/maelstrom.md");
    }

    @Test
    void aConstructorsExceptionIsShown() {
        assertThatThrownBy(() -> Mapping.find(projectWith(Base.class, Broken.class), "lin-kv", ""))
                .hasMessageContaining("Broken: java.lang.IllegalStateException: no codec");
    }
}
