package io.dsfm.statemachine;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table of methods in docs/concepts/state-machine.md matches {@link StateMachine}. */
final class StateMachinePageTest {

    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(.*?)` \\| (yes|no) \\|");

    @Test
    void theTableHasEveryMethodAndSaysWhetherItIsRequired() throws IOException {
        String page = Files.readString(Path.of("../docs/concepts/state-machine.md"));
        List<String> methods = Stream.of(StateMachine.class.getMethods())
                .filter(method -> !method.isAnnotationPresent(Deprecated.class))
                .map(method -> signature(method) + " " + (method.isDefault() ? "no" : "yes"))
                .toList();

        assertThat(ROW.matcher(page).results().map(row -> row.group(1) + " " + row.group(2)))
                .containsExactlyInAnyOrderElementsOf(methods);
    }

    private static String signature(Method method) {
        return Stream.of(method.getParameterTypes())
                .map(Class::getSimpleName)
                .collect(joining(", ", method.getName() + "(", ")"));
    }
}
