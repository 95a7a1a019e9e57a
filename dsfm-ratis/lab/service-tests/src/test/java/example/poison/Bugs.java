package example.poison;

import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.Migration;
import io.dsfm.service.OnTimer;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.service.runtime.probe.Alarm;
import io.dsfm.service.runtime.probe.Note;
import io.dsfm.service.runtime.probe.ProbeProto;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A service whose request names what it does. It is outside DSFM's packages, which are not transformed. */
@Service(application = "bugs", proto = ProbeProto.class, name = "Probe")
@SuppressWarnings({"InfiniteRecursion", "ModifiedButNotUsed", "EmptyCatch", "Finally", "finally", "UnusedVariable"})
public class Bugs {

    /** A system property, which all class loaders share: a {@link Runnable} that is called where a bug begins. */
    public static final String HOOK = Bugs.class.getName();

    /** The migration does what row 0 says. */
    @Service(application = "bugs", proto = ProbeProto.class, name = "Probe", version = 2, steps = 1_000_000)
    @SuppressWarnings("deprecation") // the old attribute must keep working
    public static final class Second extends Bugs {
        public Second(State state) {
            super(state);
        }

        @Migration
        public void migrate(int fromVersion) throws Exception {
            String text = notes.get(0L).getText();
            notes.delete(0L);
            act(text.substring("later ".length()));
        }
    }

    /** The index function does what a row says. */
    @Service(application = "bugs", proto = ProbeProto.class, name = "Probe", version = 3)
    public static final class WithIndex extends Bugs {
        public WithIndex(State state) {
            super(state);
            notes.index("acts", Keys.LONG, note -> switch (note.getText()) {
                case "later empty-loop" -> spin();
                case "later unlinked" -> throw new NoClassDefFoundError("missing");
                default -> 0L;
            });
        }
    }

    private record Link(long value, Object next) {}

    private static final class Slow {
        static final long VALUE = initialize();

        private static long initialize() {
            hook();
            return Thread.currentThread().isInterrupted() ? -1 : count(10);
        }
    }

    private static final class Broken {
        static final long VALUE = Long.parseLong("x");
    }

    private static volatile Object garbage = "";

    final Table<Long, Note> notes;
    private int openScopes;

    public Bugs(State state) {
        notes = state.table("notes", Keys.LONG, Note.getDefaultInstance());
    }

    public Note run(Note request, Context context) throws Exception {
        String text = request.getText();
        long id = context.nextId();
        int random = context.random().nextInt();
        try {
            notes.put(0L, request);
        } catch (LinkageError e) { // of the index function
        }
        context.emit(request);
        if (text.startsWith("timer ")) {
            context.schedule(
                    Duration.ZERO, Alarm.newBuilder().setText(text.substring(6)).build());
            return request;
        }
        return note(id + " " + random + " " + act(text));
    }

    public Note read(Note request) throws Exception {
        return note("" + act(request.getText()));
    }

    @OnTimer
    public void ring(Alarm alarm) throws Exception {
        notes.delete(0L);
        act(alarm.getText());
    }

    final long act(String text) throws Exception {
        String[] words = text.split(" ", -1);
        long number = words.length > 1 && !words[0].equals("later") ? Long.parseLong(words[1]) : 0;
        return switch (words[0]) {
            case "later" -> 0;
            case "count" -> count(number);
            case "nest" -> nest(number);
            case "write-at-bottom" -> write(number, false);
            case "write-at-each-level" -> write(number, true);
            case "write-in-streams" -> writeInStreams(number);
            case "write-and-catch" -> writeAndCatch(number);
            case "nest-in-finally" -> nestInFinally(number);
            case "nest-and-swallow" -> nestAndSwallow(number);
            case "nest-in-monitor" -> nestInMonitor(number);
            case "fill" -> fill(number);
            case "initialize" -> Slow.VALUE;
            case "probe" -> probe();
            case "garbage" -> makeGarbage((int) number);
            case "hook" -> hook();
            case "scoped" -> scoped(number);
            case "scopes" -> openScopes;
            case "foreign-reference" -> swallowInFuture(number);
            case "streams", "future", "reference", "task", "pattern", "threads", "parallel" ->
                LibraryBugs.run(words[0], number);
            default -> misbehave(words[0]);
        };
    }

    private long misbehave(String bug) throws Exception {
        List<Object> kept = new ArrayList<>();
        Link link = null;
        hook();
        for (long i = 1; ; i++) {
            switch (bug) {
                case "empty-loop" -> spin();
                case "reads" -> notes.get(0L);
                case "scans" -> notes.scan().first();
                case "overwrites" -> notes.put(1L, note("row"));
                case "sleeps" -> Thread.sleep(Long.MAX_VALUE);
                case "catches" -> catchAll();
                case "swallows" -> {
                    return swallow();
                }
                case "stream" -> Stream.iterate(0, n -> n).forEach(n -> {});
                case "exits" -> System.exit(3);
                case "halts" -> Runtime.getRuntime().halt(3);
                case "unlinked" -> throw new IllegalStateException(new NoClassDefFoundError("missing"));
                case "catches-out-of-memory" -> {
                    try {
                        kept.add(new long[Integer.MAX_VALUE]);
                    } catch (OutOfMemoryError e) {
                        return 0;
                    }
                }
                case "large-arrays" -> {
                    kept.add(new byte[1 << 20]);
                    hookNowAndThen(i << 20, 1 << 20);
                }
                case "links" -> {
                    link = new Link(i, link);
                    hookNowAndThen(i * 24, 24);
                }
                default -> throw new IllegalArgumentException(bug);
            }
        }
    }

    private static long hook() {
        if (System.getProperties().get(HOOK) instanceof Runnable hook) {
            hook.run();
        }
        return 0;
    }

    private static long spin() {
        hook();
        while (true) {}
    }

    private synchronized void catchAll() {
        while (true) {
            try {
                synchronized (notes) {
                    Thread.sleep(Long.MAX_VALUE);
                }
            } catch (Throwable e) {
            }
        }
    }

    private static long swallow() {
        try {
            spin();
        } catch (Throwable e) {
        }
        return 0;
    }

    /** Loops, or recurses if the depth is not 0, between two calls that belong together. */
    private long scoped(long depth) {
        addScopes(1);
        try {
            if (depth == 0) {
                spin();
            }
            return nest(depth);
        } finally {
            addScopes(-1);
        }
    }

    private void addScopes(int count) {
        openScopes += count;
    }

    private static long swallowInFuture(long depth) {
        return CompletableFuture.completedFuture(depth)
                .thenApply(Foreign::nest)
                .exceptionally(swallowed -> 0L)
                .join();
    }

    static final class Foreign {
        private Foreign() {}

        static long nest(long depth) {
            return depth == 0 ? 0 : 1 + nest(depth - 1);
        }
    }

    private static long count(long times) {
        long sum = 0;
        for (long i = 0; i < times; i++) {
            sum = sum * 31 + i;
        }
        return sum;
    }

    static long nest(long depth) {
        return depth == 0 ? 0 : 1 + nest(depth - 1);
    }

    private long write(long depth, boolean isAtEachLevel) {
        if (depth == 0 || isAtEachLevel) {
            notes.put(depth + 1, note("row"));
        }
        return depth == 0 ? 0 : 1 + write(depth - 1, isAtEachLevel);
    }

    private long writeInStreams(long depth) {
        notes.put(depth + 1, note("row"));
        return depth == 0
                ? 0
                : Stream.of(depth).mapToLong(n -> 1 + writeInStreams(n - 1)).sum();
    }

    private long writeAndCatch(long depth) {
        try {
            return depth == 0 ? write(0, true) : 1 + writeAndCatch(depth - 1);
        } catch (StackOverflowError e) {
            notes.put(-1L, note("overflow"));
            return 0;
        }
    }

    private static long nestInFinally(long depth) {
        boolean hasReturned = false;
        try {
            long levels = depth == 0 ? 0 : 1 + nestInFinally(depth - 1);
            hasReturned = true;
            return levels;
        } finally {
            if (!hasReturned) {
                nestInFinally(depth - 1);
            }
        }
    }

    private static long nestAndSwallow(long depth) {
        long levels = -1;
        try {
            levels = nest(depth);
        } catch (IllegalStateException e) {
            levels = -2;
        } finally {
            return levels;
        }
    }

    private long nestInMonitor(long depth) {
        synchronized (notes) {
            return depth == 0 ? 0 : 1 + nestInMonitor(depth - 1);
        }
    }

    private long fill(long rows) {
        for (long key = 1; key <= rows; key++) {
            notes.put(key, note(key == rows ? "later empty-loop" : "row"));
        }
        return rows;
    }

    /** Calls the hook once per 4 MiB that a loop allocates. */
    private static void hookNowAndThen(long bytes, long bytesPerTurn) {
        if (bytes % (4 << 20) < bytesPerTurn) {
            hook();
        }
    }

    private static long makeGarbage(int arrayBytes) {
        for (long bytes = 0; bytes < 600L << 20; bytes += arrayBytes) {
            garbage = new byte[arrayBytes];
            hookNowAndThen(bytes, arrayBytes);
        }
        return 0;
    }

    private static long probe() {
        try {
            return Broken.VALUE;
        } catch (LinkageError e) {
            return 7;
        }
    }

    private static Note note(String text) {
        return Note.newBuilder().setText(text).build();
    }
}
