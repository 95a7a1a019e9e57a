package io.dsfm.ratis.node;

import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The ledger in the variants {@code a}, {@code b} and {@code c}, each of which can get a bug in any method. The inputs {@code throw b},
 * {@code differ b}, {@code drift b} and {@code hang b} make that variant throw, reply wrongly, have another digest from then on, or
 * hang until {@link #close}.
 */
final class PlantedBugs implements AutoCloseable {
    enum Symptom {
        THROWS,
        HANGS,
        /** For {@code create}. */
        RETURNS_NULL,
        /** Asks for an array that no heap can hold. */
        EXHAUSTS,
        /** For {@code restoreSnapshot}: it keeps reading, since it waits for a terminator that never comes. */
        READS_FOREVER,
        /** For {@code restoreSnapshot}: it reads steadily, but takes longer than the stall timeout. */
        READS_SLOWLY,
        /** Takes longer than a quick digest may. */
        SLOW,
        /** For the snapshot methods: the ledger's count is lost. */
        FORGETS,
        /** For the snapshot methods: the ledger's count is stored inverted. */
        INVERTS,
        /** For {@code restoreSnapshot}: it hangs if the count is inverted. */
        HANGS_IF_INVERTED,
        /** For {@code restoreSnapshot}: it takes an inverted count for the length of a huge array. */
        EXHAUSTS_IF_INVERTED
    }

    private final Map<String, Symptom> bugs = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private volatile String ignoredSuffix = "";
    private volatile boolean isFreezable;

    void plant(String variant, String method, Symptom symptom) {
        bugs.put(variant + "." + method, symptom);
    }

    /** From now on, an input that ends with {@code later} triggers its bug too. */
    void strikeOnLaterInputs() {
        ignoredSuffix = " later";
    }

    /** Machines that are created from now on can freeze. A bug in {@code writeSnapshot} then throws or hangs in the view. */
    void makeFreezable() {
        isFreezable = true;
    }

    void fixAll() {
        bugs.clear();
    }

    StateMachineCatalog catalog() {
        return new StateMachineCatalog(Stream.of("a", "b", "c")
                .<StateMachineProvider>map(Provider::new)
                .toList());
    }

    /** Ends the calls that hang. */
    @Override
    public void close() {
        closed.complete(null);
    }

    private final class Provider implements StateMachineProvider {
        private final String variant;

        Provider(String variant) {
            this.variant = variant;
        }

        @Override
        public String application() {
            return LedgerMachine.APPLICATION;
        }

        @Override
        public String variant() {
            return variant;
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public StateMachine create() {
            if (strike("create") == Symptom.RETURNS_NULL) {
                return null;
            }
            StateMachine ledger = LedgerMachine.provider("undoing").create();
            AtomicLong drift = new AtomicLong();
            return (StateMachine) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    isFreezable
                            ? new Class<?>[] {StateMachine.class, Revertible.class, Freezable.class}
                            : new Class<?>[] {StateMachine.class, Revertible.class},
                    (proxy, method, arguments) -> {
                        try {
                            return call(ledger, drift, method, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
        }

        private Object call(StateMachine ledger, AtomicLong drift, Method method, Object[] arguments) throws Exception {
            String name = method.getName();
            Symptom symptom = strike(name);
            if (symptom == Symptom.FORGETS || symptom == Symptom.INVERTS) {
                alterCount(ledger, arguments[0], symptom);
                return null;
            }
            if (symptom == Symptom.HANGS_IF_INVERTED || symptom == Symptom.EXHAUSTS_IF_INVERTED) {
                arguments[0] = chokeIfInverted((InputStream) arguments[0], symptom);
            }
            if (symptom == Symptom.READS_FOREVER || symptom == Symptom.READS_SLOWLY) {
                arguments[0] = linger((InputStream) arguments[0], symptom);
            }
            if (name.equals("freeze")) {
                return freeze(ledger);
            }
            String input = name.equals("execute")
                    ? StandardCharsets.UTF_8
                            .decode(((ByteBuffer) arguments[1]).duplicate())
                            .toString()
                            .replace(ignoredSuffix, "")
                    : "";
            if (input.equals("throw " + variant)) {
                throw new IllegalStateException("injected");
            } else if (input.equals("differ " + variant)) {
                arguments[1] = ByteBuffer.wrap(LedgerMachine.input("wrong in " + variant));
            } else if (input.equals("hang " + variant)) {
                closed.join();
            } else if (input.equals("drift " + variant)) {
                drift.incrementAndGet();
            }
            return name.equals("digest") ? (Object) (ledger.digest() + drift.get()) : method.invoke(ledger, arguments);
        }

        private Freezable.View freeze(StateMachine ledger) throws IOException {
            ByteArrayOutputStream frozen = new ByteArrayOutputStream();
            ledger.writeSnapshot(frozen);
            return out -> {
                strike("writeSnapshot");
                frozen.writeTo(out);
            };
        }

        private InputStream linger(InputStream in, Symptom symptom) throws IOException {
            byte[] snapshot = in.readAllBytes();
            for (int reads = 0; symptom == Symptom.READS_FOREVER ? !closed.isDone() : reads < 20; reads++) {
                if (in.read() < 0 && symptom == Symptom.READS_SLOWLY) {
                    pause(100);
                }
            }
            return new ByteArrayInputStream(snapshot);
        }

        private void pause(long millis) {
            closed.copy().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS).join();
        }

        private InputStream chokeIfInverted(InputStream in, Symptom symptom) throws IOException {
            byte[] snapshot = in.readAllBytes();
            if (ByteBuffer.wrap(snapshot).getLong() < 0) {
                if (symptom == Symptom.EXHAUSTS_IF_INVERTED) {
                    throw new OutOfMemoryError("injected");
                }
                closed.join();
            }
            return new ByteArrayInputStream(snapshot);
        }

        private Symptom strike(String method) {
            Symptom symptom = bugs.get(variant + "." + method);
            if (symptom == Symptom.THROWS) {
                throw new IllegalStateException("injected in " + method);
            } else if (symptom == Symptom.HANGS) {
                closed.join();
            } else if (symptom == Symptom.EXHAUSTS) {
                throw new OutOfMemoryError("injected in " + method);
            } else if (symptom == Symptom.SLOW) {
                pause(10);
            }
            return symptom;
        }
    }

    private static void alterCount(StateMachine ledger, Object stream, Symptom symptom) throws IOException {
        if (stream instanceof InputStream in) {
            ledger.restoreSnapshot(new ByteArrayInputStream(altered(in.readAllBytes(), symptom)));
        } else {
            ByteArrayOutputStream whole = new ByteArrayOutputStream();
            ledger.writeSnapshot(whole);
            ((OutputStream) stream).write(altered(whole.toByteArray(), symptom));
        }
    }

    private static byte[] altered(byte[] snapshot, Symptom symptom) {
        ByteBuffer bytes = ByteBuffer.wrap(snapshot);
        return bytes.putLong(0, symptom == Symptom.FORGETS ? 0 : ~bytes.getLong(0))
                .array();
    }
}
