package io.dsfm.ratis.application.jar.older;

import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.Transferable;
import io.dsfm.statemachine.internal.ServiceTables;
import io.dsfm.statemachine.internal.TableLayout.Counter;
import java.lang.reflect.Method;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Supplies the capabilities that a service lacks because its dsfm-service predates them. */
public final class OlderServices {

    private OlderServices() {}

    /** Returns the tables of a machine that does not offer {@link ServiceTables}, or null if it is not a service. */
    public static @Nullable ServiceTables tables(@Nullable Transferable machine) {
        return machine != null && OlderTables.isService(machine) ? new OlderTables(machine) : null;
    }

    /** Whether the machine is a service that needs {@link #raiseIds}. */
    public static boolean lacksOnHistoryLost(StateMachine machine) {
        boolean isService = machine.getClass().getName().endsWith(".service.runtime.ServiceMachine");
        return isService && !overridesOnHistoryLost(machine);
    }

    public static boolean overridesOnHistoryLost(StateMachine machine) {
        return Arrays.stream(machine.getClass().getMethods())
                .anyMatch(each ->
                        each.getName().equals("onHistoryLost") && each.getDeclaringClass() != StateMachine.class);
    }

    /** Has the same effect on the rows as {@link StateMachine#onHistoryLost} in a current service. */
    public static void raiseIds(StateMachine machine, long idFloor) {
        byte[] floor = new FormatOneLayout().encodeCounter(idFloor);
        Object rows = call(machine, "rows");
        Object ids = call(rows, "table", FormatOneLayout.IDS_TABLE);
        call(rows, "begin");
        for (Counter counter : Counter.values()) {
            byte[] key = FormatOneLayout.counterKey(counter);
            byte[] stored = (byte[]) call(rows, "get", ids, key);
            if (Arrays.compareUnsigned(stored, floor) < 0) { // null is lowest
                call(rows, "put", ids, key, floor);
            }
        }
        call(rows, "commit");
    }

    private static Object call(Object target, String name, Object... arguments) {
        try {
            Class<?>[] types = Arrays.stream(arguments).map(Object::getClass).toArray(Class<?>[]::new);
            Method method = target.getClass().getDeclaredMethod(name, types);
            method.setAccessible(true);
            return method.invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot raise the ids of a service with an older dsfm-service", e);
        }
    }
}
