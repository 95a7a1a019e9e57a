package io.dsfm.service.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dsfm.service.fixture.Ledger;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VariantSource;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Enumeration;
import java.util.List;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceSourceTest {

    private static final String LEDGER = Ledger.class.getName();

    @TempDir
    Path directory;

    @Test
    void isRegistered() {
        assertThat(ServiceLoader.load(VariantSource.class)).hasAtLeastOneElementOfType(ServiceSource.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsTheListAsEditorsSaveIt(String charset) throws IOException {
        String text = LEDGER + " # the café\r\n\r\n\t" + Versions.First.class.getCanonicalName() + "\r" + LEDGER;

        for (String start : List.of("", "\uFEFF")) {
            assertThat(variants((start + text).getBytes(Charset.forName(charset))))
                    .filteredOn(provider -> provider.variant().equals("heap"))
                    .map(StateMachineProvider::application)
                    .containsExactly("ledger", "items");
        }
        assertThat(variants(new byte[0])).isEmpty();
    }

    @Test
    void reportsEveryLineThatIsWrong() {
        String text = String.join(
                "\n",
                "com.example.Typo",
                "java.lang.String",
                Versions.First.class.getName(),
                Versions.WithColor.class.getName());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> variants(text.getBytes(UTF_8)))
                .withMessageContainingAll(
                        "META-INF/dsfm/services lists a class that does not exist: class='com.example.Typo'",
                        "java.lang.String: the class has no @Service annotation",
                        "two services have the same application and implementation");
    }

    private List<StateMachineProvider> variants(byte[] list) throws IOException {
        Path file = directory.resolve(ServiceList.PATH);
        Files.createDirectories(file.getParent());
        Files.write(file, list);
        URL[] path = {directory.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(path, getClass().getClassLoader()) {
            @Override
            public Enumeration<URL> getResources(String name) throws IOException {
                return findResources(name);
            }
        }) {
            return new ServiceSource().variants(loader);
        }
    }
}
