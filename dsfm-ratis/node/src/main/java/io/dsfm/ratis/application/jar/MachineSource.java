package io.dsfm.ratis.application.jar;

import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the successive in-process machines of one instance, shadow or trial. They all run the same {@link ClassCopy}, which no
 * other source gets meanwhile. So a rollback or a restore initializes no class again, and two threads share no static field. Only a
 * variant that has {@link Leftovers} gets a new copy for each machine.
 *
 * <p>Threading: thread-safe. No application code runs under its lock.
 */
public final class MachineSource {

    private static final Logger LOG = LoggerFactory.getLogger(MachineSource.class);

    private final Build build;
    private @Nullable ClassCopy held;

    /** The thread that has taken the copy to create a machine, unless the source was released since. */
    private @Nullable Thread creator;

    public MachineSource(Build build) {
        this.build = build;
        if (build.provider() instanceof VariantJar jar && build.profile().process() == null) {
            jar.loader().copies().onInstance();
        }
    }

    /** Returns a machine in its initial state. */
    public StateMachine create() {
        Map<String, String> settings = build.profile().settings();
        if (!(build.provider() instanceof VariantJar jar)) {
            return create(build.provider(), settings);
        }
        Function<StateMachineProvider, StateMachine> factory = provider -> create(provider, settings);
        ClassCopy copy = takeHeld(jar);
        try {
            ClassCopy clean = jar.withoutLeftovers(copy, factory, LOG::warn);
            if (!clean.equals(copy)) {
                copy.release();
                copy = clean;
            }
            return jar.createIn(copy, factory);
        } finally {
            giveBack(copy);
        }
    }

    private static StateMachine create(StateMachineProvider provider, Map<String, String> settings) {
        return Objects.requireNonNull(provider.create(settings), "create() returned null");
    }

    /** The caller holds the copy meanwhile, because a constructor may still run when another thread releases this source. */
    private synchronized ClassCopy takeHeld(VariantJar jar) {
        ClassCopy copy = held == null ? jar.loader().copies().take() : held;
        held = null;
        creator = Thread.currentThread();
        return copy;
    }

    private void giveBack(ClassCopy copy) {
        synchronized (this) {
            if (Thread.currentThread().equals(creator)) {
                held = copy;
                creator = null;
                return;
            }
        }
        copy.release();
    }

    /** Continues with the classes of an open machine, which the instance may have taken over from a trial. */
    public void adopt(StateMachine machine) {
        if (machine instanceof JarMachine own) {
            own.classes.retain();
            releaseIfAny(replace(own.classes));
        }
    }

    /**
     * Gives up the classes, which become free once their machines are closed. If a thread hangs in one of them, the next machine
     * therefore gets another copy.
     */
    public void release() {
        releaseIfAny(replace(null));
    }

    /** Like {@link #release}, on the thread of an instance that continues with another build. */
    public void retire() {
        ClassCopy last = replace(null);
        if (last != null) {
            last.retire();
            last.release();
        }
    }

    private synchronized @Nullable ClassCopy replace(@Nullable ClassCopy next) {
        ClassCopy last = held;
        held = next;
        creator = null;
        return last;
    }

    private static void releaseIfAny(@Nullable ClassCopy copy) {
        if (copy != null) {
            copy.release();
        }
    }
}
