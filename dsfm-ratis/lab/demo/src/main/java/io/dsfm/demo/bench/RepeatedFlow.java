package io.dsfm.demo.bench;

import io.dsfm.demo.lobster.LobsterFlow;
import io.dsfm.ratis.bench.InputFlow;
import io.dsfm.ratis.bench.PlainResult;
import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.Cancel;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.sample.matching.ladder.LadderProvider;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The commands of a LOBSTER file, repeated without end. They are kept in memory, so that no round measures the parser.
 *
 * @param addSymbol the first command, which is sent only once
 * @param pass the other commands. They end with an empty book, so every pass has the same trades.
 */
record RepeatedFlow(byte[] addSymbol, List<byte[]> pass) {

    private static final long CLIENT_ID = 1;

    private record Context(long index, long sequence, long timestampNanos, long clientId) implements InputContext {}

    /** Throws {@link IllegalArgumentException} if the file cannot be read. */
    static RepeatedFlow read(Path file) {
        try (LobsterFlow flow = LobsterFlow.open(file, 1, "LOBSTER")) {
            byte[] addSymbol = Objects.requireNonNull(flow.next());
            List<byte[]> pass = new ArrayList<>();
            for (byte[] command = flow.next(); command != null; command = flow.next()) {
                pass.add(command);
            }
            pass.addAll(cancelsOfOpenOrders(addSymbol, pass));
            return new RepeatedFlow(addSymbol, pass);
        } catch (IOException | UncheckedIOException e) {
            throw LobsterFlow.invalidOption(file, e);
        }
    }

    /** A mass cancel would not do: the ids of a large book stay taken until a timer has reported their orders. */
    private static List<byte[]> cancelsOfOpenOrders(byte[] addSymbol, List<byte[]> commands) {
        StateMachine engine = new LadderProvider().create();
        execute(engine, addSymbol);
        commands.forEach(command -> execute(engine, command));
        List<byte[]> cancels = new ArrayList<>();
        Query query = new Query.OpenOrders(CLIENT_ID, 0, 0);
        while (true) {
            byte[] answer = engine.query(ByteBuffer.wrap(query.encode()));
            Answer.OpenOrders page = (Answer.OpenOrders) Answer.decode(ByteBuffer.wrap(answer));
            for (Answer.OpenOrder open : page.orders()) {
                cancels.add(new Cancel(open.order().key().orderId(), Cancel.ALL).encode());
            }
            if (!page.hasMore()) {
                return cancels;
            }
            query = page.nextPage();
        }
    }

    private static void execute(StateMachine engine, byte[] command) {
        engine.execute(new Context(1, 1, 1, CLIENT_ID), ByteBuffer.wrap(command), new PlainResult());
    }

    InputFlow start() {
        AtomicLong sent = new AtomicLong();
        return () -> {
            long number = sent.getAndIncrement();
            return number == 0 ? addSymbol : pass.get(Math.floorMod(number - 1, pass.size()));
        };
    }
}
