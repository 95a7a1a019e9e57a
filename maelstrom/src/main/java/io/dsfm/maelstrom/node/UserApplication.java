package io.dsfm.maelstrom.node;

import io.dsfm.ratis.application.jar.ApplicationClassPath;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.MaelstromMapping;
import java.lang.reflect.Constructor;
import java.nio.file.Path;
import java.util.List;

/**
 * The application of a user's project. {@code dsfm maelstrom} has checked these settings. The node loads the application as
 * {@code dsfm node} does, from the {@link ApplicationClassPath} that the script {@code dsfm-node} sets.
 *
 * @param name {@code DSFM_PROJECT_APPLICATION}
 * @param variantNames {@code DSFM_PROJECT_VARIANTS}: the variants that every node runs, separated by commas
 * @param mappingClass {@code DSFM_PROJECT_MAPPING}: a {@link MaelstromMapping}
 * @param mappingClassPath {@code DSFM_PROJECT_MAPPING_CLASSPATH}
 * @param failureFile {@code DSFM_PROJECT_FAILURE}: see {@link MappingTranslator}
 */
record UserApplication(
        String name, List<String> variantNames, String mappingClass, String mappingClassPath, Path failureFile)
        implements Application {

    @Override
    public List<StateMachineProvider> variants(int position) throws NodeStartException {
        List<StateMachineProvider> own = StateMachineCatalog.load().providers().stream()
                .filter(provider ->
                        provider instanceof VariantJar && provider.application().equals(name))
                .toList();
        return variantNames.stream()
                .map(variant -> own.stream()
                        .filter(provider -> provider.variant().equals(variant))
                        .findFirst()
                        .orElseThrow(() -> new IllegalStateException(
                                "the jar has changed during the test: missing=" + name + "/" + variant)))
                .toList();
    }

    @Override
    public Translator newTranslator() {
        // A loader of its own keeps the test classes away from the state machines.
        ClassLoader loader = new ApplicationClassPath(mappingClassPath).loader().orElseThrow();
        try {
            Constructor<? extends MaelstromMapping> constructor = Class.forName(mappingClass, true, loader)
                    .asSubclass(MaelstromMapping.class)
                    .getDeclaredConstructor();
            constructor.setAccessible(true);
            return new MappingTranslator(constructor.newInstance(), failureFile);
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new IllegalArgumentException("cannot create the mapping: class=" + mappingClass + ", " + e, e);
        }
    }

    /** Only the mapping knows which replies are rejections. */
    @Override
    public boolean mayBeRejection(byte[] reply) {
        return true;
    }
}
