package io.dsfm.maelstrom.workload.tree;

import io.dsfm.maelstrom.workload.store.AnswerBudget;
import io.dsfm.maelstrom.workload.store.Key;
import io.dsfm.maelstrom.workload.store.ReplyCodec;
import io.dsfm.maelstrom.workload.store.ReplySize;
import io.dsfm.maelstrom.workload.store.Result;
import io.dsfm.maelstrom.workload.store.SnapshotReader;
import io.dsfm.maelstrom.workload.store.SnapshotWriter;
import io.dsfm.maelstrom.workload.store.Status;
import io.dsfm.maelstrom.workload.store.Step;
import io.dsfm.maelstrom.workload.store.StepCodec;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Implements the store with persistent maps.
 *
 * <p>Threading: the instance's thread.
 */
final class TreeMachine implements StateMachine, Revertible, Freezable {

    private State state = State.EMPTY;
    private final TreeMap<Long, State> marks = new TreeMap<>();

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        int inputBytes = input.remaining();
        Optional<List<Step>> steps = StepCodec.decodeInput(input);
        Status refused = steps.isEmpty() ? Status.MALFORMED : refusal(steps.get(), inputBytes);
        if (refused != null) {
            outputs.reply(ReplyCodec.refusal(refused));
            return;
        }
        List<Result> results = new ArrayList<>();
        steps.get().forEach(step -> results.add(apply(step)));
        outputs.reply(ReplyCodec.encode(results));
    }

    private @Nullable Status refusal(List<Step> steps, int inputBytes) {
        if (ReplySize.isTooLong(steps, inputBytes, this::listBytes, this::registerBytes)) {
            return Status.TOO_LONG;
        }
        if (steps.get(0) instanceof Step.CompareAndSet cas) { // always the only step
            byte @Nullable [] held = state.registers().get(cas.key());
            if (held == null && !cas.createsMissing()) {
                return Status.MISSING;
            }
            if (held != null && !Arrays.equals(held, cas.from())) {
                return Status.MISMATCH;
            }
        }
        return null;
    }

    private long listBytes(Key key) {
        SharedList list = state.lists().get(key);
        return list == null ? 0 : list.bytes();
    }

    private long registerBytes(Key key) {
        byte @Nullable [] held = state.registers().get(key);
        return held == null ? 0 : held.length;
    }

    private Result apply(Step step) {
        Key key = step.key();
        if (step instanceof Step.Put put) {
            state = state.withRegister(key, put.value());
            return Result.NONE;
        } else if (step instanceof Step.CompareAndSet cas) {
            state = state.withRegister(key, cas.to());
            return Result.NONE;
        } else if (step instanceof Step.Append append) {
            state = state.withItem(key, append.item());
            return new Result.Count(state.lists().get(key).length() - 1);
        } else if (step instanceof Step.Add add) {
            return merge(key, add.delta(), Long::sum);
        } else if (step instanceof Step.RaiseTo raise) {
            return merge(key, raise.floor(), Math::max);
        }
        return read(state, step);
    }

    private Result merge(Key key, long operand, LongBinaryOperator operator) {
        Long held = state.numbers().get(key);
        long number = held == null ? operand : operator.applyAsLong(held, operand);
        state = state.withNumber(key, number);
        return new Result.Count(number);
    }

    private static Result read(State from, Step step) {
        if (step instanceof Step.Get get) {
            byte @Nullable [] held = from.registers().get(get.key());
            return held == null ? Result.ABSENT : new Result.Value(held);
        }
        if (step instanceof Step.Items items) {
            SharedList list = from.lists().get(items.key());
            return new Result.Sequence(list == null ? List.of() : list.from(items.from(), items.most()));
        }
        if (step instanceof Step.Total total) {
            Long held = from.numbers().get(total.key());
            return held == null ? Result.ABSENT : new Result.Count(held);
        }
        List<byte[]> names = new ArrayList<>();
        from.registers().forEach((key, value) -> {
            if (key.space() == step.key().space()) {
                names.add(key.name());
            }
        });
        return new Result.Sequence(names);
    }

    @Override
    public byte[] query(ByteBuffer query) {
        Optional<List<Step>> steps = StepCodec.decodeQuery(query);
        if (steps.isEmpty()) {
            return ReplyCodec.refusal(Status.MALFORMED);
        }
        AnswerBudget budget = new AnswerBudget();
        List<Result> results = new ArrayList<>();
        for (Step step : steps.get()) {
            Result result = read(state, step);
            results.add(step instanceof Step.Items ? budget.fit(result) : result);
        }
        return ReplyCodec.encode(results);
    }

    @Override
    public View freeze() {
        State frozen = state;
        return out -> write(frozen, out);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        write(state, out);
    }

    private static void write(State state, OutputStream out) throws IOException {
        SnapshotWriter writer = new SnapshotWriter(out);
        writer.count(state.registers().size());
        state.registers().forEach(writer::register);
        writer.count(state.lists().size());
        state.lists().<IOException>forEach((key, list) -> writer.list(key, list.from(0, list.length())));
        writer.count(state.numbers().size());
        state.numbers().forEach(writer::number);
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        marks.clear();
        state = State.EMPTY;
        new SnapshotReader(in)
                .read(
                        (key, value) -> state = state.withRegister(key, value),
                        (key, item) -> state = state.withItem(key, item),
                        (key, number) -> state = state.withNumber(key, number));
    }

    @Override
    public long digest() {
        return state.digest();
    }

    @Override
    public void mark(long point) {
        marks.put(point, state);
    }

    @Override
    public void revertTo(long point) {
        marks.tailMap(point, false).clear();
        if (!marks.containsKey(point)) {
            throw new IllegalArgumentException("not marked: point=" + point);
        }
        state = marks.get(point);
    }

    @Override
    public void forgetBefore(long point) {
        marks.headMap(point).clear();
    }
}
