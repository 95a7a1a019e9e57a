package io.dsfm.service.meter;

import com.google.protobuf.MessageLiteOrBuilder;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.tree.MethodInsnNode;

/** A library call whose operands are priced before it starts, since it may exhaust the heap or never return. */
public enum SizedCall {
    VISITS("java/(util|lang/(String|Object)).*\\.(containsValue|(lastI|i)ndexOf|removeIf|retainAll|reverse|shuffle"
            + "|fill|max|min|frequency|stream|(deepH|h)ashCode)\\(.*"),
    SEARCHES("java/.*\\.(contains|remove)(All)?\\(L[^;]*;\\).*"),
    REBUILDS("java/.*\\.sort\\(.*|.*\\.toBuilder\\(\\).*"),
    HASHES("java/.*\\.(digest|update)\\(\\[B.*"),
    SHIFTS_LIST("java/util/\\w*List\\.(add|remove)\\(I.*"),
    SHIFTS_TEXT("java/lang/StringBu\\w+\\.(insert|replace)\\(I.*"),
    MOVES("java/lang/System\\.arraycopy.*"),
    WRITES_RANGE("java/.*\\.(write\\([^)]+|append\\(\\[C)II\\).*"),
    APPENDS_RANGE("java/.*\\.append\\(Ljava/lang/CharSequence;II.*"),
    NESTS(".*\\$Builder\\.set\\w+\\(L(?!java/).*"),
    REPEATS("java/lang/String\\.repeat.*"),
    REPLACES("java/lang/String\\.replace\\(L.*"),
    JOINS("java/lang/String\\.join.*|java/util/List\\.copyOf.*"),
    RAISES("java/math/Big\\w+\\.pow\\(I\\).*"),
    RESCALES("java/math/BigDecimal\\.(add|subtract|divide|remainder|setScale|toBigI|toPlain)(?!.*MathContext).*"),
    SLEEPS("java/(lang/Thread|util/concurrent/TimeUnit)\\.sleep\\(J.*"),
    /** Not a call, but an array of arrays. The operands are its dimensions and the size of an element. */
    MATRIX("");

    private final Pattern signature;

    SizedCall(String signature) {
        this.signature = Pattern.compile(signature);
    }

    static Optional<SizedCall> of(MethodInsnNode call) {
        String name = call.owner + "." + call.name + call.desc;
        return Stream.of(values())
                .filter(kind -> kind.signature.matcher(name).matches())
                .findFirst();
    }

    /** The call is about to start, with this receiver and these arguments. */
    public void charge(@Nullable Object[] operands, @Nullable Meter meter) {
        Object first = operands.length == 0 ? null : operands[0];
        if (meter == null || first == null) {
            return;
        }
        Object last = operands[operands.length - 1];
        boolean isRange = operands.length > 2;
        switch (this) {
            case VISITS -> Meter.step(meter, isRange ? Costs.SLOW_CALL_STEPS : Sizes.own(first));
            case SEARCHES -> Meter.step(meter, first instanceof Set || first instanceof Map ? 0 : Sizes.own(first));
            case REBUILDS -> Meter.step(meter, isRange ? Costs.SLOW_CALL_STEPS : Sizes.own(first) * Costs.SORT_PASSES);
            case HASHES -> Meter.step(meter, isRange ? amount(last) : Sizes.own(last));
            case SHIFTS_LIST -> Meter.step(meter, rest(Sizes.own(first) / Costs.REFERENCE_BYTES, operands[1]) / 2);
            case SHIFTS_TEXT -> Meter.step(meter, rest(Sizes.own(first), operands[1]) / 16);
            case MOVES -> Meter.step(meter, amount(last) / 2);
            case WRITES_RANGE -> Meter.allocate(meter, amount(last) * Costs.BUFFER_FACTOR);
            case APPENDS_RANGE -> Meter.allocate(meter, rest(amount(last), operands[2]) * Costs.BUFFER_FACTOR);
            case NESTS -> Meter.allocate(meter, last instanceof MessageLiteOrBuilder ? Costs.ELEMENT_BYTES : 0);
            case REPEATS -> meter.requireRoom(Sizes.own(first) * amount(last));
            case REPLACES -> meter.requireRoom(occurrences((String) first, operands[1]) * Sizes.own(last));
            case JOINS -> meter.requireRoom(Sizes.withElements(last));
            case RAISES -> {
                BigInteger base = first instanceof BigDecimal decimal ? decimal.unscaledValue() : (BigInteger) first;
                Meter.step(meter, Costs.ofNumber(rest(base.abs().bitLength(), 1) * amount(last) / Byte.SIZE));
            }
            case RESCALES -> {
                long scale = 0;
                for (int i = 1; i < operands.length; i++) {
                    scale += operands[i] instanceof BigDecimal decimal ? decimal.scale() : amount(operands[i]);
                }
                Meter.step(meter, Costs.ofNumber(Math.abs(((BigDecimal) first).scale() - scale) / 2));
            }
            case SLEEPS -> {
                long millis = first instanceof TimeUnit unit ? unit.toMillis(amount(last)) : amount(first);
                Meter.step(meter, Budget.times(Math.max(millis, 1), Costs.MILLISECOND_STEPS));
            }
            case MATRIX -> {
                long bytes = amount(last);
                for (int i = operands.length - 2; i >= 0; i--) {
                    bytes = Costs.HEADER_BYTES + Budget.times(bytes, amount(operands[i]));
                }
                Meter.allocate(meter, bytes);
            }
        }
    }

    private static long amount(@Nullable Object operand) {
        return operand instanceof Number number ? Math.max(0, number.longValue()) : 0;
    }

    private static long rest(long length, @Nullable Object start) {
        return Math.max(0, length - amount(start));
    }

    private static long occurrences(String text, @Nullable Object target) {
        return target instanceof String part && !part.isEmpty()
                ? (text.length() - text.replace(part, "").length()) / part.length()
                : text.length();
    }
}
