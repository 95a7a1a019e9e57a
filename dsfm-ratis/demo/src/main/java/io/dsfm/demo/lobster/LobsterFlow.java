package io.dsfm.demo.lobster;

import io.dsfm.sample.matching.domain.AddSymbol;
import io.dsfm.sample.matching.flow.OrderFlow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The order flow of a LOBSTER message file: a command that adds the symbol, the orders of the opening book, and then
 * the commands for the messages. Files are streamed, so they can be of any length.
 *
 * <p>Threading: one thread.
 *
 * <p>Failure: invalid input is rejected with the file name, the line and the accepted values. Opening throws
 * {@link IOException}; reading throws {@link UncheckedIOException}.
 */
public final class LobsterFlow implements OrderFlow, AutoCloseable {

    private static final String MESSAGE = "message";
    private static final String ORDERBOOK = "orderbook";

    private final CsvFile messageFile;
    private final @Nullable CsvFile orderbookFile;
    private final Queue<byte[]> commands = new ArrayDeque<>();
    private final LobsterConverter converter;

    private @Nullable LobsterRow lastRow;
    private long messages;
    private long withoutChange;
    private long withOrdersHeldBack;

    private LobsterFlow(CsvFile messageFile, @Nullable CsvFile orderbookFile, int symbolId, String symbolName) {
        this.messageFile = messageFile;
        this.orderbookFile = orderbookFile;
        this.converter = new LobsterConverter(symbolId, commands);
        commands.add(new AddSymbol(symbolId, symbolName).encode());
    }

    /**
     * Opens a message file, and the matching orderbook file in the same directory if it exists.
     *
     * @param messageFile such as {@code AAPL_2012-06-21_34200000_57600000_message_50.csv}
     * @param symbolId the symbol that all commands refer to
     */
    public static LobsterFlow open(Path messageFile, int symbolId, String symbolName) throws IOException {
        Optional<Path> orderbook = orderbookBeside(messageFile);
        CsvFile messages = new CsvFile(messageFile);
        try {
            return new LobsterFlow(
                    messages, orderbook.isPresent() ? new CsvFile(orderbook.get()) : null, symbolId, symbolName);
        } catch (IOException | RuntimeException e) {
            messages.close();
            throw e;
        }
    }

    /** The orderbook file that belongs to a message file, if it exists. */
    static Optional<Path> orderbookBeside(Path messageFile) {
        String name = String.valueOf(messageFile.getFileName());
        int at = name.lastIndexOf(MESSAGE);
        if (at < 0) {
            return Optional.empty();
        }
        String sibling = name.substring(0, at) + ORDERBOOK + name.substring(at + MESSAGE.length());
        return Optional.of(messageFile.resolveSibling(sibling)).filter(Files::exists);
    }

    @Override
    public byte @Nullable [] next() {
        try {
            while (commands.isEmpty()) {
                if (!nextMessage()) {
                    return null;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return commands.poll();
    }

    private boolean nextMessage() throws IOException {
        boolean hasMessage = messageFile.next();
        if (!hasMessage && messages == 0) {
            throw messageFile.empty();
        }
        LobsterRow row = null;
        if (orderbookFile != null) {
            boolean hasRow = orderbookFile.next();
            if (hasRow != hasMessage) {
                throw (hasRow ? orderbookFile : messageFile)
                        .invalid(
                                "line",
                                hasRow ? "present" : "absent in the orderbook file",
                                "the same number of lines in both files");
            }
            row = hasRow ? LobsterRow.read(orderbookFile) : null;
        }
        if (!hasMessage) {
            return false;
        }
        LobsterMessage message = LobsterMessage.read(messageFile);
        if (messages == 0 && row != null) {
            converter.openingBook(row, message);
        }
        messages++;
        if (message.type() == LobsterMessage.Type.NO_CHANGE) {
            withoutChange++;
        }
        converter.message(message, lastRow, row);
        if (lastRow != null && row != null) {
            converter.view(lastRow, row);
        }
        if (converter.heldBack() > 0) {
            withOrdersHeldBack++;
        }
        lastRow = row;
        return true;
    }

    /** The number of messages read so far. The reader never reads past the message of the last command returned. */
    public long messages() {
        return messages;
    }

    /** The number of messages that do not change the visible book: hidden executions, cross trades and halts. */
    public long messagesWithoutChange() {
        return withoutChange;
    }

    /** The number of messages skipped because their order is unknown and no anonymous order rests at their price. */
    public long messagesAboutUnknownOrders() {
        return converter.unknownOrders();
    }

    /**
     * The number of messages whose row is locked or crossed, and therefore not reproduced. An engine would match the
     * crossing orders, so they are held back until a row shows an uncrossed book.
     */
    public long messagesWithOrdersHeldBack() {
        return withOrdersHeldBack;
    }

    /**
     * The number of new orders that traded immediately although the file shows an uncrossed book; 0 for a consistent
     * file.
     */
    public long ordersThatTradedAtOnce() {
        return converter.tradedImmediately();
    }

    /**
     * The number of executions of an order that an engine would not have matched, because it lacks price or time
     * priority.
     */
    public long messagesOutOfTurn() {
        return converter.executedOutOfTurn();
    }

    /** The number of price levels that were imported from a row when they came into view. */
    public long levelsFromRows() {
        return converter.levelsFromRows();
    }

    @Override
    public void close() throws IOException {
        try (CsvFile first = messageFile;
                CsvFile second = orderbookFile) {
            commands.clear();
        }
    }
}
