package io.dsfm.check.project;

import io.dsfm.ratis.application.jar.ApplicationClassPath;
import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.service.testkit.ServiceCalls;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.CheckPlan;
import io.dsfm.statemachine.testkit.FaultCheck;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import io.dsfm.statemachine.testkit.TestKit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The application under test.
 *
 * @param earlier the version that the group starts with, or null if nothing is deployed
 * @param plan the settings of the user's kit, or of a default one.
 * @param planName the user's {@link FaultCheck}; empty if there is none
 */
public record Application(Build current, @Nullable Build earlier, CheckPlan plan, String planName) {

    /** By name, because it must come from the application's own service library. */
    private static final String SERVICE_KIT = "io.dsfm.service.testkit.ServiceTestKit";

    /** Loads the application. Empty strings and lists stand for the defaults of the command's options. */
    public static Application load(
            Project project, String name, List<String> variants, String checkClass, @Nullable Path from)
            throws CommandException, IOException {
        Build all = Build.load(project.classPath());
        List<Path> withTests = Stream.concat(project.classPath().stream(), project.testClassPath().stream())
                .toList();
        ClassLoader planLoader =
                new ApplicationClassPath(Project.join(withTests)).loader().orElseThrow();
        // For StateMachineTestKit.discover. The threads that call the plan inherit it.
        Thread.currentThread().setContextClassLoader(planLoader);
        Optional<CheckClasses.Found> found = CheckClasses.find(withTests, planLoader, checkClass);

        String planned =
                found.map(check -> check.plan().provider().application()).orElse("");
        if (!name.isEmpty() && found.isPresent() && !planned.equals(name)) {
            if (!checkClass.isEmpty()) {
                throw CommandException.usage(
                        "--application is '" + name + "', but " + checkClass + " tests " + planned);
            }
            found = Optional.empty(); // it belongs to another application in the same jar
        }
        Build current = all.select(name.isEmpty() ? planned : name, variants);
        current.requireOneVersion();
        Build earlier = from == null ? null : loadEarlier(from, current);
        if (found.isPresent()) {
            return new Application(
                    current, earlier, found.get().plan(), found.get().name());
        }
        return new Application(current, earlier, defaultPlan(current.reload()), "");
    }

    private static Build loadEarlier(Path jar, Build current) throws CommandException {
        Project.requireClasses("--from", jar);
        if (current.classPath().size() > 1
                || !Files.isRegularFile(current.classPath().get(0))) {
            throw CommandException.usage("--from deploys the application, which must be one jar; set --jar");
        }
        Build earlier =
                Build.load(List.of(jar.toAbsolutePath())).select(current.first().application(), current.names());
        int from = earlier.first().specificationVersion();
        int to = current.first().specificationVersion();
        if (from == to) {
            throw CommandException.usage("--from has version " + from + ", and so has the application; a deploy needs"
                    + " another version, so increase the application's");
        }
        if (!Builds.continues(current.first(), from, to)) {
            throw CommandException.usage("version " + to + " cannot continue from version " + from + " of --from; lower"
                    + " its minSpecificationVersion, or implement readsSnapshotsOf");
        }
        return earlier;
    }

    /** Returns the plan of a kit without settings. For a service, it can at least watch the fields. */
    private static CheckPlan defaultPlan(Build build) {
        StateMachineProvider provider = Variants.unwrap(build.first());
        if (ServiceCalls.isService(provider.schema())) {
            try {
                Object kit = Class.forName(SERVICE_KIT, true, build.loader())
                        .getMethod("of", Class.class)
                        .invoke(null, provider.hostedClass());
                if (kit instanceof TestKit recent) {
                    return recent.plan();
                }
            } catch (ReflectiveOperationException | LinkageError e) {
                // The jar was built without the kit, so a report cannot name a field.
            }
        }
        return StateMachineTestKit.of(provider).plan();
    }

    /** Describes an exception from the user's test code, and what to do if a library is missing. */
    public static String explain(Throwable thrown) {
        boolean isMissing = thrown instanceof NoClassDefFoundError || thrown instanceof ClassNotFoundException;
        return thrown + (isMissing ? "; add the test classes and their libraries to --test-classpath" : "");
    }

    /** Returns the application in new class loaders, as a restarted node would have it. */
    public Application reload() throws CommandException {
        return new Application(current.reload(), earlier == null ? null : earlier.reload(), plan, planName);
    }

    /** Returns the build that the nodes start with. */
    public Build initial() {
        return earlier == null ? current : earlier;
    }

    /** Returns the builds of one variant that the log needs, in the order of their use. */
    public List<StateMachineProvider> builds(int variant) {
        return withEarlier(variant, current.variants().get(variant));
    }

    /** Like {@link #builds}, with the plan's own classes for the current version. */
    public List<StateMachineProvider> plannedBuilds() {
        return withEarlier(0, plan.provider());
    }

    private List<StateMachineProvider> withEarlier(int variant, StateMachineProvider last) {
        return earlier == null ? List.of(last) : List.of(earlier.variants().get(variant), last);
    }

    public boolean isService() {
        return ServiceCalls.isService(current.first().schema());
    }

    public String describe() {
        String upgrade = earlier == null
                ? ""
                : ", deployed over version " + earlier.first().specificationVersion();
        return current.first().application() + " version " + current.first().specificationVersion() + " ("
                + String.join(", ", current.names()) + ")" + upgrade;
    }

    /** Returns the names of the invariants of states and of outputs. */
    public List<String> invariants() {
        return Stream.concat(plan.invariants().keySet().stream(), plan.outputInvariants().keySet().stream())
                .toList();
    }

    public String invariantNames() {
        if (!invariants().isEmpty()) {
            return invariants().stream().collect(Collectors.joining("', '", "'", "'"));
        }
        return planName.isEmpty() ? "none, since no compiled FaultCheck was found" : "none";
    }
}
