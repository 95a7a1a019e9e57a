package io.dsfm.ratis.application.jar.older;

import io.dsfm.statemachine.StateMachine;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Supplies {@link StateMachine#onHistoryLost} for a jar whose dsfm-service predates it, with the same effect on the rows.
 * Those versions no longer change, so their private methods can be relied on.
 */
public final class OlderServices {

    private OlderServices() {}

    public static boolean includes(StateMachine machine) {
        return machine.getClass().getName().endsWith(".service.runtime.ServiceMachine") && !overrides(machine);
    }

    public static boolean overrides(StateMachine machine) {
        return Arrays.stream(machine.getClass().getMethods())
                .anyMatch(each ->
                        each.getName().equals("onHistoryLost") && each.getDeclaringClass() != StateMachine.class);
    }

    public static void raiseIds(StateMachine machine, long idFloor) {
        byte[] floor = ByteBuffer.allocate(Long.BYTES)
                .putLong(idFloor ^ Long.MIN_VALUE)
                .array();
        Object rows = call(machine, "rows");
        Object ids = call(rows, "table", "$ids");
        call(rows, "begin");
        for (byte[] counter : new byte[][] {{0}, {1}}) {
            if (Arrays.compareUnsigned((byte[]) call(rows, "get", ids, counter), floor) < 0) { // null is lowest
                call(rows, "put", ids, counter, floor);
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
