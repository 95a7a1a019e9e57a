package io.dsfm.ratis.faults;

import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.SessionLostException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records what the clients of a {@link Journal} see, and checks that it is linearizable. Every reply and answer names its
 * place in the journal, so the check needs no search: an operation must lie after all that had ended when it began.
 *
 * <p>Threading: any thread.
 */
public final class History {

    private record Write(long number, int lengthBefore, Journal.@Nullable Reply reply) {}

    private record Read(String reader, int lengthBefore, List<Long> numbers) {}

    private final List<Write> acknowledged = new ArrayList<>();
    private final List<Long> refused = new ArrayList<>();
    private final List<Read> reads = new ArrayList<>();
    private long lastNumber;
    private long writesDone;
    /** The length of the journal according to the operations that have ended. */
    private int length;

    /** Submits a new number. The future completes once the result is recorded. */
    public CompletableFuture<byte[]> write(Function<byte[], CompletableFuture<byte[]>> submit) {
        Write begun;
        synchronized (this) {
            begun = new Write(++lastNumber, length, null);
        }
        return submit.apply(Journal.input(begun.number())).whenComplete((reply, failure) -> end(begun, reply, failure));
    }

    private synchronized void end(Write write, byte[] bytes, @Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        writesDone++;
        if (cause == null) {
            Journal.Reply reply = Journal.Reply.of(bytes);
            acknowledged.add(new Write(write.number(), write.lengthBefore(), reply));
            length = Math.max(length, reply.place() + 1);
        } else if (cause instanceof RefusedException
                || cause instanceof SessionLostException lost && !lost.mayBeExecuted()) {
            refused.add(write.number());
        }
    }

    public CompletableFuture<List<Long>> read(String reader, Supplier<CompletableFuture<byte[]>> query) {
        int lengthBefore;
        synchronized (this) {
            lengthBefore = length;
        }
        return query.get().thenApply(answer -> end(new Read(reader, lengthBefore, Journal.numbersOf(answer))));
    }

    private synchronized List<Long> end(Read read) {
        reads.add(read);
        length = Math.max(length, read.numbers().size());
        return read.numbers();
    }

    /** Returns the first violation, or null. {@code last} is the journal after all writes have ended. */
    public synchronized @Nullable String violation(List<Long> last) {
        if (new HashSet<>(last).size() < last.size()) {
            return "an input was executed twice: journal=" + last;
        }
        for (Write write : acknowledged) {
            String violation = violation(write, write.reply(), last);
            if (violation != null) {
                return violation + ": input=" + write.number() + ", " + write.reply() + ", journal=" + last;
            }
        }
        for (long number : refused) {
            if (last.contains(number)) {
                return "an input was reported as not executed, but was: input=" + number;
            }
        }
        for (Read read : reads) {
            int seen = read.numbers().size();
            if (seen < read.lengthBefore()) {
                return "stale read: from=" + read.reader() + ", inputs=" + seen + ", known before="
                        + read.lengthBefore();
            }
            if (seen > last.size() || !last.subList(0, seen).equals(read.numbers())) {
                return "a read saw inputs that were lost: from=" + read.reader() + ", read=" + read.numbers()
                        + ", journal=" + last;
            }
        }
        return null;
    }

    private @Nullable String violation(Write write, Journal.Reply reply, List<Long> last) {
        if (reply.number() != write.number()) {
            return "a reply belongs to another request";
        }
        if (last.indexOf(write.number()) != reply.place()) {
            return "an acknowledged input was lost or moved";
        }
        if (reply.place() < write.lengthBefore()) {
            return "an input was placed before one that had ended earlier";
        }
        boolean isDowngraded = acknowledged.stream()
                .map(Write::reply)
                .anyMatch(other -> other.place() < reply.place() && other.version() > reply.version());
        return isDowngraded ? "an input was executed by an earlier version than its predecessor" : null;
    }

    public synchronized boolean areWritesDone() {
        return writesDone == lastNumber;
    }
}
