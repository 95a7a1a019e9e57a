package io.dsfm.demo.bench;

import io.dsfm.demo.lobster.LobsterFlow;
import io.dsfm.ratis.bench.InputFlow;
import io.dsfm.sample.matching.domain.CancelScope;
import io.dsfm.sample.matching.domain.CommandType;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.MassCancel;
import java.io.IOException;
import java.io.UncheckedIOException;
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

    /** Throws {@link IllegalArgumentException} if the file cannot be read. */
    static RepeatedFlow read(Path file) {
        try (LobsterFlow flow = LobsterFlow.open(file, 1, "LOBSTER")) {
            byte[] addSymbol = Objects.requireNonNull(flow.next());
            List<byte[]> pass = new ArrayList<>();
            for (byte[] command = flow.next(); command != null; command = flow.next()) {
                pass.add(command);
            }
            long orders = pass.stream()
                    .filter(command -> command[0] == CommandType.NEW_ORDER.code())
                    .count();
            for (long cancelled = 0; cancelled <= orders; cancelled += Limits.MAX_CANCELS_PER_INPUT) {
                pass.add(new MassCancel(CancelScope.OWN, MassCancel.NO_SYMBOL).encode());
            }
            return new RepeatedFlow(addSymbol, pass);
        } catch (IOException | UncheckedIOException e) {
            throw LobsterFlow.invalidOption(file, e);
        }
    }

    InputFlow start() {
        AtomicLong sent = new AtomicLong();
        return () -> {
            long number = sent.getAndIncrement();
            return number == 0 ? addSymbol : pass.get(Math.floorMod(number - 1, pass.size()));
        };
    }
}
