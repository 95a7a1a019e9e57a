package io.dsfm.demo.lobster;

import io.dsfm.sample.matching.domain.AddSymbol;
import io.dsfm.sample.matching.flow.OrderFlow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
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

    final LobsterCounts counts = new LobsterCounts();

    private final CsvFile messageFile;
    private final @Nullable CsvFile orderbookFile;
    private final Queue<byte[]> commands = new ArrayDeque<>();
    private final LobsterConverter converter;

    private @Nullable LobsterRow lastRow;
    private long messages;

    private LobsterFlow(CsvFile messageFile, @Nullable CsvFile orderbookFile, int symbolId, String symbolName) {
        this.messageFile = messageFile;
        this.orderbookFile = orderbookFile;
        this.converter = new LobsterConverter(symbolId, commands, counts);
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

    /** Turns a failure to open or read the file into the rejection of the option {@code --flow}. */
    public static IllegalArgumentException invalidOption(Path messageFile, Exception failure) {
        Throwable cause = failure instanceof UncheckedIOException unchecked ? unchecked.getCause() : failure;
        // The message of NoSuchFileException is only the path.
        String reason = cause instanceof NoSuchFileException ? "there is no such file" : cause.getMessage();
        return new IllegalArgumentException(
                "invalid value: --flow=" + messageFile + ", accepted: a LOBSTER message file; " + reason, failure);
    }

    /** The orderbook file that belongs to a message file, if it exists. */
    static Optional<Path> orderbookBeside(Path messageFile) {
        String name = String.valueOf(messageFile.getFileName());
        int at = name.lastIndexOf(MESSAGE);
        if (at < 0) {
            return Optional.empty();
        }
        String sibling = name.substring(0, at) + "orderbook" + name.substring(at + MESSAGE.length());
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
            counts.messagesWithoutChange++;
        }
        converter.message(message, lastRow, row);
        if (lastRow != null && row != null) {
            converter.view(lastRow, row);
        }
        if (converter.heldBack() > 0) {
            counts.messagesWithOrdersHeldBack++;
        }
        lastRow = row;
        return true;
    }

    /** The number of messages read so far. The reader never reads past the message of the last command returned. */
    public long messages() {
        return messages;
    }

    @Override
    public void close() throws IOException {
        try (CsvFile first = messageFile;
                CsvFile second = orderbookFile) {
            commands.clear();
        }
    }
}
