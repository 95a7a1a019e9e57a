package io.dsfm.check.project;

import io.dsfm.ratis.application.jar.ApplicationClassPath;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.Set;
import java.util.TreeSet;

/**
 * One build of an application, in a class loader of its own. Unlike on a node, its machines share that loader, so that a
 * second replay reveals state in static fields.
 *
 * @param classPath where its classes are
 * @param variants the variants to check, which are not empty
 */
public record Build(List<Path> classPath, ClassLoader loader, List<StateMachineProvider> variants) {

    /** Loads every variant of every application on the class path. */
    public static Build load(List<Path> classPath) throws CommandException {
        String joined = Project.join(classPath);
        try {
            ApplicationClassPath loaded = new ApplicationClassPath(joined);
            List<StateMachineProvider> own = Variants.all(loaded).stream()
                    .filter(VariantJar.class::isInstance) // the others are DSFM's samples
                    .map(variant -> ((VariantJar) variant).withSharedStatics())
                    .toList();
            if (own.isEmpty()) {
                throw CommandException.usage(
                        "no application in '" + joined + "'; list a service in META-INF/dsfm/services,"
                                + " or a provider in META-INF/services/" + StateMachineProvider.class.getName());
            }
            return new Build(classPath, loaded.loader().orElseThrow(), own);
        } catch (ServiceConfigurationError | LinkageError e) {
            throw CommandException.usage("cannot load the application in '" + joined + "': " + e, e);
        }
    }

    /**
     * Keeps some of the variants.
     *
     * @param application empty for the only one
     * @param names empty for all
     */
    public Build select(String application, List<String> names) throws CommandException {
        Set<String> applications = new TreeSet<>();
        variants.forEach(variant -> applications.add(variant.application()));
        if (application.isEmpty() && applications.size() > 1) {
            throw CommandException.usage(
                    "the jar has several applications; set --application to one of " + applications);
        }
        if (!application.isEmpty() && !applications.contains(application)) {
            throw CommandException.usage("no application '" + application + "' in '" + Project.join(classPath)
                    + "'; accepted: " + applications);
        }
        Map<String, StateMachineProvider> byName = new LinkedHashMap<>();
        variants.stream()
                .filter(variant ->
                        application.isEmpty() || variant.application().equals(application))
                .forEach(variant -> byName.putIfAbsent(variant.variant(), variant));
        List<StateMachineProvider> chosen = new ArrayList<>();
        for (String name : names.isEmpty() ? byName.keySet() : new LinkedHashSet<>(names)) {
            StateMachineProvider variant = byName.get(name);
            if (variant == null) {
                throw CommandException.usage("no variant '" + name + "' in '" + Project.join(classPath)
                        + "'; set --variants to some of " + byName.keySet());
            }
            chosen.add(variant);
        }
        return new Build(classPath, loader, chosen);
    }

    /** Rejects variants that could not run on one node. */
    public void requireOneVersion() throws CommandException {
        for (StateMachineProvider variant : variants) {
            if (variant.specificationVersion() != first().specificationVersion()) {
                throw CommandException.usage("variant " + variant.variant() + " has version "
                        + variant.specificationVersion() + ", but " + first().variant() + " has version "
                        + first().specificationVersion() + "; set --variants to those of one version");
            }
        }
    }

    /** Loads the same variants again, so that their static fields start afresh. */
    Build reload() throws CommandException {
        return load(classPath).select(first().application(), names());
    }

    public StateMachineProvider first() {
        return variants.get(0);
    }

    public List<String> names() {
        return variants.stream().map(StateMachineProvider::variant).toList();
    }
}
