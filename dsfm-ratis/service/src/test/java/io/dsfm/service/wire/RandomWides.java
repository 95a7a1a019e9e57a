package io.dsfm.service.wire;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UInt64Value;
import com.google.protobuf.Value;
import io.dsfm.service.fixture.Shapes.Wide;
import java.util.List;
import java.util.Random;

/** Generates messages with every kind of field, and with maps in random order. */
public final class RandomWides {

    private static final List<String> TEXTS =
            List.of("", "a", "b", "Zoë <&'=>", "\uff5e", "\ud83d\ude00", "\"\\\n\t\u001b\u2028");
    private static final List<Long> NUMBERS = List.of(0L, 1L, -1L, 300L, 1L << 53, Long.MIN_VALUE, Long.MAX_VALUE);
    private static final List<Double> REALS = List.of(0.0, 0.1, -1e300, Double.NaN, Double.NEGATIVE_INFINITY);

    private final Random random;

    /** Creates a generator. */
    public RandomWides(long seed) {
        random = new Random(seed);
    }

    /** Returns a message with up to this many levels of others in it. */
    public Wide next(int levels) {
        Wide.Builder wide = Wide.newBuilder();
        for (int left = random.nextInt(16); left > 0; left--) {
            long number = pick(NUMBERS);
            switch (random.nextInt(levels == 0 ? 16 : 21)) {
                case 0 -> wide.setBigNumber(number);
                case 1 -> wide.setText(pick(TEXTS));
                case 2 -> wide.putByName(pick(TEXTS), (int) number).putByName(pick(TEXTS), 1);
                case 3 -> wide.setReal(pick(REALS));
                case 4 -> wide.addNumbers((int) number);
                case 5 -> wide.setCount((int) number);
                case 6 -> wide.putByUnsigned(number, true).putByUnsigned(pick(NUMBERS), false);
                case 7 -> wide.setRatio(pick(REALS).floatValue());
                case 8 -> wide.setBlob(ByteString.copyFromUtf8(pick(TEXTS)));
                case 9 -> wide.setColorValue(random.nextInt(3));
                case 10 -> wide.setSmall((int) number);
                case 11 -> wide.setTime(Timestamp.newBuilder().setSeconds(number));
                case 12 ->
                    wide.getFreeBuilder()
                            .putFields(
                                    pick(TEXTS),
                                    Value.newBuilder().setNumberValue(0.5).build());
                case 13 -> wide.setWrapped(UInt64Value.of(number));
                case 14 -> wide.addReals(pick(REALS));
                case 15 -> wide.setFlag(true);
                case 16 -> wide.setChild(next(levels - 1));
                case 17 -> wide.setOther(next(levels - 1));
                case 18 -> wide.putByNumber(number, next(levels - 1));
                case 19 -> wide.addChildren(next(levels - 1));
                default ->
                    wide.setAny(Any.newBuilder()
                            .setTypeUrl("type.googleapis.com/shapes.Wide")
                            .setValue(ByteString.copyFrom(Canonical.encode(next(levels - 1)))));
            }
        }
        return wide.build();
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
