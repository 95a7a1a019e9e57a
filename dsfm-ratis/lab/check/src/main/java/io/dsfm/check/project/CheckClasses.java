package io.dsfm.check.project;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.statemachine.internal.CheckPlan;
import io.dsfm.statemachine.testkit.FaultCheck;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Finds a project's {@link FaultCheck}. It needs no registration, which would be easy to forget without noticing. */
final class CheckClasses {

    private CheckClasses() {}

    /**
     * Returns the plan of the named class, or else of the only implementation on the class path.
     *
     * @param name a qualified or simple name; empty to search
     */
    static Optional<Found> find(List<Path> classPath, ClassLoader loader, String name)
            throws CommandException, IOException {
        if (name.contains(".")) {
            return Optional.of(create(name, loader));
        }
        List<String> all = List.copyOf(Implementations.of(FaultCheck.class, classPath, loader));
        List<String> chosen = all.stream()
                .filter(each -> name.isEmpty() || Implementations.isNamed(each, name))
                .toList();
        if (chosen.size() == 1) {
            return Optional.of(create(chosen.get(0), loader));
        }
        if (chosen.size() > 1) {
            throw CommandException.usage("the project has several FaultChecks; set --class to one of " + chosen);
        }
        if (!name.isEmpty()) {
            throw CommandException.usage(
                    "--class is '" + name + "', which is no compiled FaultCheck; accepted: " + all);
        }
        return Optional.empty();
    }

    /** A class and the plan of its kit. */
    record Found(String name, CheckPlan plan) {}

    private static Found create(String name, ClassLoader loader) throws CommandException {
        try {
            Class<?> type = Class.forName(name, true, loader);
            if (!FaultCheck.class.isAssignableFrom(type)) {
                throw CommandException.usage("--class is '" + name + "', which does not implement FaultCheck");
            }
            Constructor<? extends FaultCheck> constructor =
                    type.asSubclass(FaultCheck.class).getDeclaredConstructor();
            constructor.setAccessible(true); // like a JUnit test, it need not be public
            return new Found(name, constructor.newInstance().kit().plan());
        } catch (ClassNotFoundException e) {
            throw CommandException.usage("no class '" + name + "'; compile the tests, or set --test-classpath", e);
        } catch (NoSuchMethodException e) {
            throw CommandException.usage(name + " needs a constructor without arguments", e);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError | AssertionError e) {
            Throwable cause = e instanceof InvocationTargetException && e.getCause() != null ? e.getCause() : e;
            throw CommandException.usage("cannot get the kit of " + name + ": " + Application.explain(cause), e);
        }
    }
}
