package example.poison;

import com.google.protobuf.ByteString;
import com.google.protobuf.ListValue;
import com.google.protobuf.Value;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Bugs whose work is done inside the JDK or Protobuf, and sound uses of the same calls. */
@SuppressWarnings({"ReturnValueIgnored", "CheckReturnValue", "ModifiedButNotUsed"})
public final class LibraryBugs {

    private static final int HUGE = 2_000_000_000;
    private static final String PAGE = "x".repeat(100_000);

    private LibraryBugs() {}

    static void repeat(String bug) throws InterruptedException {
        StringBuilder text = new StringBuilder();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        byte[] buffer = new byte[65_536];
        ByteString bytes = ByteString.copyFromUtf8("x");
        ListValue.Builder values = ListValue.newBuilder();
        Value.Builder value = Value.newBuilder();
        ZonedDateTime time = LocalDate.of(2030, 1, 1).atStartOfDay(ZoneId.of("Europe/Paris"));
        while (true) {
            switch (bug) {
                case "range-sum" -> LongStream.range(0, Long.MAX_VALUE).sum();
                case "range-array" -> IntStream.range(0, HUGE).toArray();
                case "range-list" -> IntStream.range(0, HUGE).boxed().toList();
                case "range-set" -> IntStream.range(0, HUGE).boxed().collect(Collectors.toSet());
                case "range-groups" ->
                    IntStream.range(0, HUGE).boxed().collect(Collectors.groupingBy(Function.identity()));
                case "range-joined" ->
                    IntStream.range(0, HUGE).mapToObj(Integer::toString).collect(Collectors.joining(","));
                case "iterate-list" -> IntStream.iterate(0, n -> n + 1).boxed().toList();
                case "random-sorted" -> new Random(1).doubles().sorted().findFirst();
                case "distinct" -> new Random(1).longs().distinct().sum();
                case "dates" -> LocalDate.EPOCH.datesUntil(LocalDate.MAX).toArray(LocalDate[]::new);
                case "parallel" ->
                    LongStream.range(0, Long.MAX_VALUE).parallel().sum();
                case "add-reference" -> IntStream.range(0, HUGE).forEach(new ArrayList<Integer>()::add);
                case "append-reference" -> Stream.generate(() -> PAGE).forEach(text::append);
                case "factorial" ->
                    LongStream.range(1, HUGE).mapToObj(BigInteger::valueOf).reduce(BigInteger::multiply);
                case "power" -> BigInteger.TEN.pow(500_000_000);
                case "exponent" -> new BigDecimal("1e500000000").add(BigDecimal.ONE);
                case "rounds" -> new BigDecimal("1e-500000000").setScale(2, RoundingMode.DOWN);
                case "repeats" -> PAGE.repeat(1_000_000);
                case "replaces" -> PAGE.replace("x", PAGE);
                case "joins" -> String.join("", Collections.nCopies(1_000_000, PAGE));
                case "cube" -> Arrays.asList(new long[1_000_000][100][100]);
                case "pads" -> text.insert(0, '0');
                case "appends-range" -> text.append(PAGE, 1, 50_000);
                case "writes-range" -> out.write(buffer, 0, buffer.length);
                case "doubles-bytes" -> bytes = bytes.concat(bytes);
                case "adds-builders" -> values.addValuesBuilder();
                case "nests-messages" -> value.setListValue(ListValue.getDefaultInstance());
                case "sleeps-in-units" -> TimeUnit.SECONDS.sleep(1);
                case "same-date" -> time.plusMonths(1);
                default -> throw new IllegalArgumentException(bug);
            }
        }
    }

    /** Returns a hash of results that metering must not change. */
    public static long sound() {
        StringBuilder text = new StringBuilder().insert(0, 1.5).insert(1, 7L).append(PAGE, 99_998, 100_000);
        LongStream.range(0, 3).forEach(text::append);
        return List.of(
                        text,
                        LongStream.range(0, Long.MAX_VALUE).limit(3).boxed().toList(),
                        IntStream.range(0, 200_000)
                                .boxed()
                                .collect(Collectors.groupingBy(Integer::signum, TreeMap::new, Collectors.counting())),
                        Stream.of("a", "b")
                                .parallel()
                                .map(String::trim)
                                .sorted(Comparator.reverseOrder())
                                .collect(Collectors.joining("-")),
                        Stream.of("a", null).toList(),
                        (PAGE + "$").replace("$", PAGE).length(),
                        BigInteger.ONE.pow(HUGE),
                        new BigDecimal("1.25").divide(BigDecimal.TEN, 2, RoundingMode.UP),
                        Arrays.deepToString(new int[1][2][3]))
                .toString()
                .hashCode();
    }
}
