package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.faults.Journal;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Recipient;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/** The journal on the SPI, with timers, private events and both optional capabilities. Its versions behave alike. */
final class JournalMachine implements StateMachine, Revertible, Freezable {

    private record Mark(int length, int corruption) {}

    private final List<Long> numbers = new ArrayList<>();
    private final TreeMap<Long, Mark> marks = new TreeMap<>();
    private int corruption;

    record Provider(int specificationVersion) implements StateMachineProvider {
        @Override
        public String application() {
            return "journal";
        }

        @Override
        public String variant() {
            return "correct";
        }

        @Override
        public int minSpecificationVersion() {
            return 1;
        }

        @Override
        public boolean canDowngradeTo(int earlierVersion) {
            return true;
        }

        @Override
        public StateMachine create() {
            return new JournalMachine();
        }
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        Call call = Call.in(input);
        if (call.has(Call.THROWS)) {
            throw new FaultyMachine.PlantedException();
        }
        outputs.reply(call.reply(numbers.size(), corruption));
        numbers.add(call.number());
        corruption = Math.max(corruption, call.corruption());
        if (call.has(Call.SETS_TIMER)) {
            outputs.scheduleTimer(
                    call.number(), context.timestampNanos() + call.timerDelay().toNanos());
        }
        if (call.has(Call.HAS_PRIVATE_EVENT)) {
            outputs.event(Audience.of(new Recipient("", context.clientId())), 1, call.event());
        }
    }

    @Override
    public void onTimer(InputContext context, long timerId, Outputs outputs) {
        outputs.event(2, Call.timerEvent(timerId));
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return Call.in(query).answer(numbers, corruption);
    }

    @Override
    public View freeze() {
        ByteBuffer state = ByteBuffer.allocate(numbers.size() * Long.BYTES + 1);
        numbers.forEach(state::putLong);
        state.put((byte) corruption);
        return out -> out.write(state.array());
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        freeze().writeSnapshot(out);
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        byte[] state = in.readAllBytes();
        marks.clear();
        numbers.clear();
        numbers.addAll(Journal.numbersOf(Arrays.copyOf(state, state.length - 1)));
        corruption = state[state.length - 1];
    }

    @Override
    public long digest() {
        long digest = Digest64.mix(corruption);
        for (long number : numbers) {
            digest = Digest64.append(digest, number);
        }
        return digest;
    }

    @Override
    public void mark(long point) {
        marks.put(point, new Mark(numbers.size(), corruption));
    }

    @Override
    public void revertTo(long point) {
        Mark mark = marks.get(point);
        marks.tailMap(point, false).clear();
        numbers.subList(mark.length(), numbers.size()).clear();
        corruption = mark.corruption();
    }

    @Override
    public void forgetBefore(long point) {
        marks.headMap(point).clear();
    }
}
