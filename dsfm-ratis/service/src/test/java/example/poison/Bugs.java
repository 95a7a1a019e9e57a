package example.poison;

import com.google.protobuf.ListValue;
import com.google.protobuf.Value;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.Migration;
import io.dsfm.service.OnTimer;
import io.dsfm.service.Row;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.service.runtime.probe.Alarm;
import io.dsfm.service.runtime.probe.Note;
import io.dsfm.service.runtime.probe.ProbeProto;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** A service whose request names what it does. It is outside DSFM's packages, which are not metered. */
@Service(application = "bugs", proto = ProbeProto.class, name = "Probe", steps = 50_000_000, memoryBytes = 4 << 20)
@SuppressWarnings({
    "InfiniteRecursion",
    "LoopConditionChecker",
    "ModifiedButNotUsed",
    "EmptyCatch",
    "Finally",
    "ModifyingCollectionWithItself",
    "ReturnValueIgnored",
    "UnusedVariable"
})
public class Bugs {

    /** The migration never ends. */
    @Service(application = "bugs", proto = ProbeProto.class, name = "Probe", version = 2, steps = 50_000_000)
    public static final class Second extends Bugs {
        public Second(State state) {
            super(state);
        }

        @Migration
        public void migrate(int fromVersion) {
            notes.delete(0L);
            spin();
        }
    }

    /** The migration rewrites every row, which takes many budgets of a call. */
    @Service(
            application = "bugs",
            proto = ProbeProto.class,
            name = "Probe",
            version = 3,
            steps = 1_000_000,
            memoryBytes = 1 << 20)
    public static final class Third extends Bugs {
        public Third(State state) {
            super(state);
        }

        @Migration
        public void migrate(int fromVersion) {
            for (Row<Long, Note> row : notes.scan()) {
                notes.put(row.key(), note(row.value().getText().toUpperCase(Locale.ROOT)));
            }
        }
    }

    /** Opts out of the budget. */
    @Service(
            application = "bugs",
            proto = ProbeProto.class,
            name = "Probe",
            steps = Long.MAX_VALUE,
            memoryBytes = Long.MAX_VALUE)
    public static final class Unlimited extends Bugs {
        public Unlimited(State state) {
            super(state);
        }
    }

    private record Link(long value, Object next) {}

    private static final class Expensive {
        static final long VALUE = count(100_000_000);
    }

    private static final class Broken {
        static final long VALUE = Long.parseLong("x");
    }

    final Table<Long, Note> notes;

    public Bugs(State state) {
        notes = state.table("notes", Keys.LONG, Note.getDefaultInstance());
    }

    public Note run(Note request, Context context) throws Exception {
        long id = context.nextId();
        notes.put(0L, request);
        context.emit(request);
        if (request.getText().startsWith("timer ")) {
            context.schedule(
                    Duration.ZERO,
                    Alarm.newBuilder().setText(request.getText().substring(6)).build());
            return request;
        }
        if (request.getText().startsWith("log ")) {
            return note("" + log(context.log(), Long.parseLong(request.getText().substring(4))));
        }
        return note(id + " " + context.random().nextInt() + " " + act(request.getText()));
    }

    public Note read(Note request) throws Exception {
        return note(act(request.getText()) + " " + notes.get(0L).getText());
    }

    @OnTimer
    public void ring(Alarm alarm) throws Exception {
        notes.delete(0L);
        act(alarm.getText());
    }

    private long act(String text) throws Exception {
        String[] words = text.split(" ", -1);
        long number = words.length > 1 ? Long.parseLong(words[1]) : 0;
        return switch (words[0]) {
            case "count" -> count(number);
            case "nest" -> nest(number);
            case "initialize" -> Expensive.VALUE;
            case "fill" -> fill(number);
            case "sum" -> notes.scan().stream().mapToLong(Row::key).sum();
            case "fill-large" -> fillLarge(number);
            case "sound" -> LibraryBugs.sound();
            case "top" -> top();
            case "probe" -> probe() + count(number);
            case "mixed" -> mixed(number);
            default -> misbehave(words[0]);
        };
    }

    private long misbehave(String bug) throws Exception {
        List<Object> kept = new ArrayList<>();
        List<Integer> numbers =
                new ArrayList<>(IntStream.range(0, 1_000).boxed().toList());
        Map<Long, Long> map = new HashMap<>();
        StringBuilder text = new StringBuilder("x");
        String joined = "x";
        BigInteger big = BigInteger.TEN;
        Link link = null;
        Set<Integer> set = new HashSet<>(numbers);
        ListValue values = ListValue.getDefaultInstance();
        for (long i = 1; ; i++) {
            switch (bug) {
                case "empty-loop" -> spin();
                case "arithmetic" -> divide();
                case "reads" -> notes.get(0L);
                case "scans" -> kept.remove(notes.scan().first());
                case "writes" -> notes.put(i, note("row"));
                case "overwrites" -> notes.put(1L, note("row"));
                case "formats" -> joined = String.format("%d", i);
                case "sorts" -> Collections.sort(numbers, Comparator.reverseOrder());
                case "searches" -> numbers.indexOf(-1);
                case "sleeps" -> Thread.sleep(Long.MAX_VALUE);
                case "throws" -> parse();
                case "catches" -> catchAll();
                case "swallows" -> {
                    return swallow();
                }
                case "stream" -> Stream.iterate(0, n -> n).forEach(n -> {});
                case "recursion" -> nest(-1);
                case "recursion-with-writes" -> writeDeeper(1);
                case "recursion-in-streams" -> streamDeeper();
                case "recursion-in-finally" -> finallyDeeper();
                case "recursion-in-jdk" -> {
                    kept.add(kept);
                    return kept.hashCode();
                }
                case "large-arrays" -> kept.add(new byte[1 << 20]);
                case "huge-array" -> kept.add(new long[Integer.MAX_VALUE - 8]);
                case "huge-matrix" -> kept.add(new int[100_000][100_000]);
                case "huge-list" -> kept.add(new ArrayList<>(Integer.MAX_VALUE - 8));
                case "huge-text" -> kept.add("x".repeat(Integer.MAX_VALUE - 8));
                case "boxes" -> kept.add(i);
                case "entries" -> map.put(i, i);
                case "links" -> link = new Link(i, link);
                case "rows" -> kept.add(notes.get(0L));
                case "pages" -> kept.addAll(notes.scan().limit(100).stream().toList());
                case "fields" -> kept.add(notes.get(1L).getText());
                case "wrapped-rows" -> kept.add(new Link(i, notes.get(1L)));
                case "inserts" -> kept.add(0, i);
                case "maximum" -> Collections.max(set);
                case "rebuilds" ->
                    values = values.toBuilder()
                            .addValues(Value.getDefaultInstance())
                            .build();
                case "appends" -> text.append("more");
                case "doubles-text" -> joined += joined;
                case "doubles-builder" -> text.append(text);
                case "doubles-list" -> numbers.addAll(numbers);
                case "squares" -> big = big.multiply(big);
                case "collects" -> kept.add(Stream.generate(() -> bug).toList());
                default -> LibraryBugs.repeat(bug);
            }
        }
    }

    static void spin() {
        while (true) {}
    }

    private static void divide() {
        for (long x = 1; x != 0; ) {
            x = Math.abs(Long.MAX_VALUE / x % 1_000_003) + 1;
        }
    }

    private static void parse() {
        try {
            Long.parseLong("x");
        } catch (NumberFormatException e) {
        }
    }

    private synchronized void catchAll() {
        while (true) {
            try {
                synchronized (notes) {
                    spin();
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

    private void writeDeeper(long key) {
        notes.put(key, note("row"));
        writeDeeper(key + 1);
    }

    private static void streamDeeper() {
        Stream.of(1).map(n -> n + 1).forEach(n -> streamDeeper());
    }

    private static void finallyDeeper() {
        try {
            finallyDeeper();
        } finally {
            finallyDeeper();
        }
    }

    private static long count(long times) {
        long sum = 0;
        for (long i = 0; i < times; i++) {
            sum += i;
        }
        return sum;
    }

    private static long nest(long depth) {
        return depth == 0 ? 0 : 1 + nest(depth - 1);
    }

    private long fill(long rows) {
        long first = notes.size();
        for (long key = first; key < first + rows; key++) {
            notes.put(key, note("row"));
        }
        return notes.size();
    }

    private long fillLarge(long rows) {
        long first = notes.size();
        for (long key = first; key < first + rows; key++) {
            notes.put(key, note("x".repeat(2_000)));
        }
        return notes.size();
    }

    private long top() {
        Queue<Row<Long, Note>> top = new PriorityQueue<>(Comparator.comparing(Row::key));
        for (Row<Long, Note> row : notes.scan()) {
            top.add(row);
            if (top.size() > 10) {
                top.poll();
            }
        }
        return top.element().key();
    }

    private static long log(Logger log, long lines) {
        for (long i = 0; i < lines; i++) {
            if (log.isWarnEnabled()) {
                log.debug("{}", count(100));
            }
        }
        return lines;
    }

    private static long probe() {
        try {
            return Broken.VALUE;
        } catch (LinkageError e) {
            return 0;
        }
    }

    /** Ordinary code, with callbacks from the JDK. */
    private static long mixed(long size) {
        Map<Link, List<String>> groups = new HashMap<>();
        for (long i = 0; i < size; i++) {
            groups.computeIfAbsent(new Link(i % 97, "x"), key -> new ArrayList<>())
                    .add("item-" + i * 7919 % size);
        }
        return groups.values().stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(item -> item.substring(5)))
                .mapToLong(String::length)
                .sum();
    }

    private static Note note(String text) {
        return Note.newBuilder().setText(text).build();
    }

    /** Its index function never ends for an empty text. */
    @Service(application = "bugs", proto = ProbeProto.class, name = "Probe")
    public static final class EndlessIndex {
        private final Table<Long, Note> notes;

        public EndlessIndex(State state) {
            notes = state.table("notes", Keys.LONG, Note.getDefaultInstance());
            notes.index("padded", Keys.INT, note -> {
                int length = 0;
                while (length < 8) {
                    length += note.getText().length();
                }
                return length;
            });
        }

        public Note run(Note request) {
            notes.put(1L, request);
            return request;
        }

        public Note read(Note request) {
            return request;
        }
    }
}
