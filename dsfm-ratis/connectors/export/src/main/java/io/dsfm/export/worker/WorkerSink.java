package io.dsfm.export.worker;

import io.dsfm.export.Checkpoint;
import io.dsfm.export.Position;
import io.dsfm.export.Sink;
import io.dsfm.export.SinkException;
import io.dsfm.export.worker.Backlog.Task;
import io.dsfm.ratis.stream.StreamResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Passes an exporter's results to a {@link Backlog}. The exporter sees how far the worker has read, whereas the store
 * gets the position before the oldest unfinished event.
 *
 * <p>The stored owner is {@code w1 NAME-HASH WRITER IS-HELD LOG-MILLIS GROUP-HASH}, followed by the lengths of the
 * alternating runs of unfinished and finished results after the position. Numbers are in base 36.
 *
 * <p>Threading: the exporter's thread.
 */
final class WorkerSink implements Sink {

    static final int OWNER_CHARS_MAX = 100;

    private static final int RADIX = 36;
    private static final int WRITER_CHARS = 8;
    private static final long SAVE_NANOS = 200_000_000;

    private final String prefix;
    private final Pattern ownerFormat;
    private final Sink store;
    private final int ownerCharsMax;
    private final long skipped;
    private final Backlog backlog;
    private final BiFunction<String, StreamResult, List<Task>> tasks;
    /** The runs that an earlier worker finished, and that this one has not read to their end. */
    private final ArrayDeque<Run> inherited = new ArrayDeque<>();

    private String id = "";
    /** The log time of the newest result that any worker has read. */
    private long logMillis;

    private int groupHash;
    private long events;
    private long savedNanos;

    /** Finished results, and the number of calls that it would cost to forget them. */
    private record Run(long after, long through, long calls) {}

    WorkerSink(
            String name,
            Sink store,
            int ownerCharsMax,
            long skipped,
            Backlog backlog,
            BiFunction<String, StreamResult, List<Task>> tasks) {
        this.prefix = "w1 " + Integer.toUnsignedString(name.hashCode(), RADIX) + " ";
        this.ownerFormat = Pattern.compile(
                prefix + "(?<writer>\\w+) (?<held>[01]) (?<logMillis>\\w+) (?<groupHash>-?\\w+)(?<runs>(?: \\w++)*+)");
        this.store = store;
        this.ownerCharsMax = ownerCharsMax;
        this.skipped = skipped;
        this.backlog = backlog;
        this.tasks = tasks;
    }

    @Override
    public Checkpoint read() throws SinkException {
        return load(store.read());
    }

    @Override
    public Checkpoint fence() throws SinkException {
        return load(store.fence());
    }

    /** Keeps the backlog unless another worker has written, so that an outage alone repeats no call. */
    private Checkpoint load(Checkpoint stored) throws SinkException {
        String owner = stored.owner();
        Matcher fields = ownerFormat.matcher(owner);
        if (fields.matches()) {
            String writer = fields.group("writer");
            boolean isOwn = id.startsWith(writer);
            if (!isOwn) {
                inherit(Objects.requireNonNullElse(stored.position(), Backlog.START), fields);
            }
            // The exporter expects its own full id, and an empty owner for a lease that was given up.
            String holder = isOwn ? id : writer;
            owner = fields.group("held").equals("1") ? holder : "";
        } else if (!owner.isEmpty() || stored.position() != null) {
            String problem = "the position belongs to an export, or to a worker of another name or version: store=";
            throw new SinkException(SinkException.Kind.PERMANENT, problem + store + "; use a separate store");
        }
        return checkpoint(backlog.head(), owner, stored.revision());
    }

    /** Continues where another worker has stopped. */
    private void inherit(Position position, Matcher fields) {
        boolean skips = position.sequence() < skipped;
        backlog.reset(skips ? new Position(position.groupId(), skipped, Position.UNKNOWN_DIGEST) : position);
        logMillis = Long.parseLong(fields.group("logMillis"), RADIX);
        groupHash = Integer.parseInt(fields.group("groupHash"), RADIX);
        inherited.clear();
        long through = position.sequence();
        String[] lengths = fields.group("runs").strip().split(" ", -1);
        for (int i = 0; i + 1 < lengths.length; i += 2) {
            long after = through + Long.parseLong(lengths[i], RADIX);
            through = after + Long.parseLong(lengths[i + 1], RADIX);
            inherited.add(new Run(after, through, through - after));
        }
    }

    @Override
    public boolean isFull() {
        return backlog.isFull();
    }

    @Override
    public String holderName() {
        return "worker";
    }

    @Override
    public void write(List<StreamResult> results, Checkpoint next) throws SinkException {
        results.forEach(result -> add(Objects.requireNonNull(next.position()).groupId(), result));
        if (results.isEmpty() || System.nanoTime() - savedNanos >= SAVE_NANOS) {
            boolean isHeld = !next.owner().isEmpty();
            if (isHeld) {
                id = next.owner();
            }
            savedNanos = System.nanoTime();
            List<Task> pending = backlog.pending();
            Position position = pending.isEmpty() ? backlog.head() : pending.get(0).before;
            String owner = owner(isHeld, position.sequence(), finishedRuns(pending));
            store.write(List.of(), checkpoint(position, owner, next.revision()));
            backlog.onLease(savedNanos + (isHeld ? Backlog.LEASE.toNanos() : 0));
        }
    }

    private void add(String groupId, StreamResult result) {
        long millis = result.timestampNanos() / 1_000_000;
        // The exporter checks the history only up to the position, so later results may be from a restore.
        boolean isUnseen = millis > logMillis || groupId.hashCode() != groupHash;
        while (!inherited.isEmpty() && (inherited.getFirst().through < result.sequence() || isUnseen)) {
            inherited.removeFirst();
        }
        groupHash = groupId.hashCode();
        logMillis = Math.max(logMillis, millis);
        List<Task> found = tasks.apply(groupId, result);
        for (Task task : found) {
            task.number = events;
            events++;
        }
        boolean isFinished = !inherited.isEmpty() && inherited.getFirst().after < result.sequence();
        backlog.add(new Position(groupId, result.sequence(), result.chainDigest()), isFinished ? List.of() : found);
    }

    /** Returns the gaps between the unfinished events, and the inherited runs that lie ahead. */
    private List<Run> finishedRuns(List<Task> pending) {
        long head = backlog.head().sequence();
        List<Run> runs = new ArrayList<>();
        for (int i = 0; i < pending.size(); i++) {
            Task task = pending.get(i);
            Task next = i + 1 < pending.size() ? pending.get(i + 1) : null;
            long calls = (next == null ? events : next.number) - task.number - 1;
            runs.add(new Run(task.before.sequence() + 1, next == null ? head : next.before.sequence(), calls));
        }
        inherited.forEach(run -> runs.add(new Run(Math.max(head, run.after), run.through, run.calls)));
        runs.removeIf(run -> run.calls == 0 || run.through <= run.after);
        return runs;
    }

    /** Leaves out the cheapest runs until the text fits. */
    private String owner(boolean isHeld, long position, List<Run> runs) {
        runs.sort(Comparator.comparingLong(Run::calls).reversed());
        for (int count = Math.min(runs.size(), ownerCharsMax); ; count--) {
            StringBuilder text = new StringBuilder(prefix).append(id, 0, WRITER_CHARS);
            text.append(isHeld ? " 1 " : " 0 ").append(Long.toString(logMillis, RADIX));
            text.append(' ').append(Integer.toString(groupHash, RADIX));
            List<Run> kept = new ArrayList<>(runs.subList(0, count));
            kept.sort(Comparator.comparingLong(Run::after));
            long through = position;
            for (Run run : kept) {
                text.append(' ').append(Long.toString(run.after - through, RADIX));
                text.append(' ').append(Long.toString(run.through - run.after, RADIX));
                through = run.through;
            }
            if (text.length() <= ownerCharsMax) {
                return text.toString();
            }
        }
    }

    private static Checkpoint checkpoint(Position position, String owner, long revision) {
        return new Checkpoint(position.equals(Backlog.START) ? null : position, owner, revision);
    }

    @Override
    public void disconnect() {
        backlog.onLease(System.nanoTime());
        store.disconnect();
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
