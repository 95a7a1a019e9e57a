package io.dsfm.ratis.node.upgrade;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.JarStore;
import io.dsfm.ratis.network.access.MethodSet;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The methods of every version that a node has, or remembers having run. A staged jar counts, so a method is known
 * before its activation enters the log.
 *
 * <p>Threading: any thread.
 */
public final class InstalledMethods {

    private final InstalledBuilds builds;
    private final VersionArchive archive;

    private volatile @Nullable Cached cached;

    private record Cached(int active, long activeJar, List<JarStore.Jar> jars, MethodSet methods) {
        boolean isFor(int version, long jar, List<JarStore.Jar> stored) {
            return active == version && activeJar == jar && jars.equals(stored);
        }
    }

    public InstalledMethods(InstalledBuilds builds, VersionArchive archive) {
        this.builds = builds;
        this.archive = archive;
    }

    /** Returns all methods, with those of the active version as it declares them. Cheap enough for every input. */
    public MethodSet all(int active) {
        long activeJar = builds.jars().jarOf(active);
        Cached last = cached;
        if (last == null || !last.isFor(active, activeJar, builds.stored().all())) {
            List<JarStore.Jar> jars = List.copyOf(builds.stored().all());
            Stream<byte[]> others = Stream.concat(providers().map(StateMachineProvider::schema), archive.schemas());
            last = new Cached(active, activeJar, jars, union(Stream.concat(Stream.of(builds.schema(active)), others)));
            cached = last;
        }
        return last.methods;
    }

    /** Returns the methods of a version's builds, including a staged one. */
    public MethodSet ofVersion(int version) {
        return union(providers()
                .filter(provider -> provider.specificationVersion() == version)
                .map(StateMachineProvider::schema));
    }

    private Stream<StateMachineProvider> providers() {
        return Stream.concat(builds.of(0).stream(), builds.shadows().stream()).map(Build::provider);
    }

    private static MethodSet union(Stream<byte[]> schemas) {
        return schemas.map(MethodSet::of).reduce(MethodSet.EMPTY, MethodSet::plus);
    }
}
