package io.dsfm.ratis.node.preflight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.stored.directory.TestConfigs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class VariantCheckTest {

    private record Provider(String application, String variant, int specificationVersion, int requiredOutputBytes)
            implements StateMachineProvider {

        Provider(String application, String variant, int specificationVersion) {
            this(application, variant, specificationVersion, 0);
        }

        @Override
        public StateMachine create() {
            throw new UnsupportedOperationException("never run here");
        }
    }

    private static final StateMachineProvider FAST = new Provider("counter", "fast", 1);
    private static final StateMachineProvider SMALL = new Provider("counter", "small", 1);
    private static final StateMachineProvider NEXT = new Provider("counter", "next", 2);

    @Test
    void findsTheProvidersInTheOrderOfTheConfiguration() throws ConfigException {
        List<StateMachineProvider> providers = List.of(FAST, SMALL, new Provider("sums", "plain", 3));

        assertThat(VariantCheck.choose(config("counter", "small", "fast", "small"), "n1.yaml", providers)
                        .full())
                .containsExactly(SMALL, FAST, SMALL);
    }

    @Test
    void namesAnUnknownApplicationOrVariant() {
        List<StateMachineProvider> providers = List.of(FAST, SMALL);

        assertThatThrownBy(() -> VariantCheck.choose(config("conter", "fast"), "n1.yaml", providers))
                .hasMessage("n1.yaml: application: found 'conter', which is not on the class path"
                        + " (did you mean 'counter'?); accepted: counter");
        assertThatThrownBy(() -> VariantCheck.choose(config("counter", "fast", "smal"), "n1.yaml", providers))
                .hasMessage("n1.yaml: variants[1]: found 'smal', which 'counter' does not have"
                        + " (did you mean 'small'?); accepted: fast, small");
        assertThatThrownBy(() -> VariantCheck.choose(config("counter", "fast"), "n1.yaml", List.of()))
                .hasMessageContaining("but there is none");
    }

    @Test
    void refusesVariantsOfDifferentSpecifications() throws ConfigException {
        List<StateMachineProvider> providers = List.of(FAST, NEXT);

        assertThatThrownBy(() -> VariantCheck.choose(config("counter", "fast", "next"), "n1.yaml", providers))
                .hasMessageContaining("variants: ")
                .hasMessageContaining("fast=1, next=2");
        assertThat(VariantCheck.choose(config("counter", "next"), "n1.yaml", providers)
                        .full())
                .containsExactly(NEXT);
    }

    @Test
    void refusesProvidersAgainstTheRules() {
        List<StateMachineProvider> twice = List.of(FAST, new Provider("counter", "fast", 1));
        List<StateMachineProvider> misnamed = List.of(FAST, new Provider("Counter", "", 0));

        assertThatThrownBy(() -> VariantCheck.choose(config("counter", "fast"), "n1.yaml", twice))
                .hasMessageContaining("also provided by");
        assertThatThrownBy(() -> VariantCheck.choose(config("counter", "fast"), "n1.yaml", misnamed))
                .hasMessageContaining("'Counter'")
                .hasMessageContaining("variant: found ''")
                .hasMessageContaining("found 0");
    }

    @Test
    void refusesAnOutputLimitBelowWhatAVariantNeeds() throws ConfigException {
        NodeConfig config = config("counter", "fast", "large");
        int limit = config.limits().outputBytes();

        assertThat(VariantCheck.choose(config, "n1.yaml", List.of(FAST, new Provider("counter", "large", 1, limit)))
                        .full())
                .hasSize(2);
        assertThatThrownBy(() -> VariantCheck.choose(
                        config, "n1.yaml", List.of(FAST, new Provider("counter", "large", 1, limit + 1))))
                .hasMessageStartingWith("n1.yaml: limits.output-bytes: found 256KiB")
                .hasMessageEndingWith("accepted: at least " + (limit + 1) + "B");
    }

    private record Declaring(String application, String variant, int specificationVersion, int bytes)
            implements StateMachineProvider {

        @Override
        public int outputBytes(int version) {
            return bytes;
        }

        @Override
        public StateMachine create() {
            throw new UnsupportedOperationException("never run here");
        }
    }

    @Test
    void refusesADeclarationThatIsTooLargeOrDiffersBetweenVariants() {
        StateMachineProvider huge = new Declaring("counter", "large", 1, (16 << 20) + 1);
        assertThatThrownBy(() -> VariantCheck.choose(config("counter", "large"), "n1.yaml", List.of(huge)))
                .hasMessageContainingAll("outputBytes(1)=16777217", "16 MiB");

        StateMachineProvider large = new Declaring("counter", "large", 1, 1 << 20);
        assertThatThrownBy(
                        () -> VariantCheck.choose(config("counter", "fast", "large"), "n1.yaml", List.of(FAST, large)))
                .hasMessageContaining("but 'large' declares 1048576");
    }

    private static NodeConfig config(String application, String... variants) {
        return TestConfigs.config("g", "n1", application, List.of(variants), Path.of("/var/lib/dsfm"));
    }
}
