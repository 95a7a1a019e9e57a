package io.dsfm.ratis.faults.random;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VariantSource;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The only class of a deployed jar. It takes its variants from a system property, so that they keep the run's bugs. */
public final class DeployedSource implements VariantSource {

    static final String PROPERTY_FILE = "property";

    @Override
    @SuppressWarnings("unchecked") // Application has stored such a list
    public List<StateMachineProvider> variants(ClassLoader loader) {
        try (InputStream in = loader.getResourceAsStream(PROPERTY_FILE)) {
            return (List<StateMachineProvider>)
                    System.getProperties().get(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
