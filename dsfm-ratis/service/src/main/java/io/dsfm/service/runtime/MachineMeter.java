package io.dsfm.service.runtime;

import io.dsfm.service.Code;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.internal.CallRecorder;
import io.dsfm.statemachine.internal.MeasuredService;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Connects a machine's {@link CallMeter} to a node's recorder.
 *
 * <p>Older nodes lack these interfaces. Only this class may name them, and only {@link #find} leads here.
 */
final class MachineMeter implements CallMeter.Recorder {

    private final CallRecorder node;

    private MachineMeter(CallRecorder node) {
        this.node = node;
    }

    /** Returns access to the meter if {@code type} is its interface. */
    static <T> Optional<T> find(CallMeter meter, Class<T> type) {
        // By name, because an older node asks for its other capabilities through here too.
        if (!type.getName().equals("io.dsfm.statemachine.internal.MeasuredService")) {
            return Optional.empty();
        }
        MeasuredService service = recorder -> meter.reportTo(new MachineMeter(recorder));
        return Optional.of(type.cast(service));
    }

    @Override
    public long nanoTime() {
        return node.nanoTime();
    }

    @Override
    public void onInput(InputContext context, String method, @Nullable Code code, long durationNanos) {
        node.onInput(context, method, name(code), durationNanos);
    }

    @Override
    public void onFailed(InputContext context, String method) {
        node.onInput(context, method, name(Code.INTERNAL), CallRecorder.NOT_RUN);
    }

    @Override
    public void onQuery(String caller, String method, @Nullable Code code, long durationNanos) {
        node.onQuery(caller, method, name(code), durationNanos);
    }

    private static String name(@Nullable Code code) {
        return code == null ? "" : code.name();
    }
}
