package io.dsfm.ratis.cli;

import io.dsfm.ratis.directory.FileTree;
import io.dsfm.ratis.jar.ApplicationClassPath;
import io.dsfm.ratis.jar.VariantJar;
import io.dsfm.ratis.jar.Variants;
import io.dsfm.statemachine.SchemaChange;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ServiceConfigurationError;
import java.util.UUID;

/** A loaded build of {@code dsfm dev}. Its directory also holds the data, which no other build ever runs on. */
record DevBuild(Path directory, StateMachineProvider provider, URLClassLoader loader) {

    /** Loads the first variant as a node loads {@code DSFM_CLASSPATH}, so that its calls are metered. */
    static DevBuild load(Path directory) throws IOException {
        ApplicationClassPath classPath = new ApplicationClassPath(directory + "/classes:" + directory + "/lib/*");
        URLClassLoader loader = (URLClassLoader) classPath.loader().orElseThrow();
        try {
            for (StateMachineProvider provider : Variants.all(classPath)) {
                if (provider instanceof VariantJar) {
                    return new DevBuild(directory, provider, loader);
                }
            }
            throw new IOException("no service found; list its class in src/main/resources/META-INF/dsfm/services");
        } catch (IOException | ServiceConfigurationError | LinkageError e) {
            loader.close();
            throw new IOException(e instanceof LinkageError ? e.toString() : e.getMessage(), e);
        }
    }

    /** Checks the schemas of this version's earlier builds, because a service's catalog records only the first. */
    void requireCompatible(DevBuild old) throws IOException {
        if (!provider.application().equals(old.provider.application())) {
            throw new IOException("the data belongs to the application '" + old.provider.application() + "'");
        }
        Path schemas = Files.createDirectories(old.directory.resolve("schemas"));
        byte[] last = old.provider.schema();
        if (last.length > 0) {
            Files.write(schemas.resolve(UUID.nameUUIDFromBytes(last).toString()), last);
        }
        for (Path schema : FileTree.files(schemas)) {
            for (SchemaChange change : provider.changesFrom(Files.readAllBytes(schema))) {
                if (change.impact() == SchemaChange.Impact.INCOMPATIBLE) {
                    throw new IOException("incompatible schema: " + change.description());
                }
            }
        }
        if (provider.specificationVersion() == old.provider.specificationVersion()) {
            FileTree.copy(schemas, directory.resolve("schemas"));
        }
    }
}
