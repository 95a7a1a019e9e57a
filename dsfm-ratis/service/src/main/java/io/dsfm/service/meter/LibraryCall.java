package io.dsfm.service.meter;

import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.MethodInsnNode;

/**
 * What a call into the JDK or Protobuf does, judged by its name. Their code differs between versions and is not counted,
 * so the caller pays by the size of the last argument or the result. A call may be a {@link SizedCall} as well.
 */
enum LibraryCall {
    ORDINARY,
    /** Adds a primitive value to a collection. */
    GROWS,
    /** Adds a primitive value to a buffer. */
    APPENDS,
    /** Adds its last argument to a collection. */
    STORES,
    /** Copies the content of its last argument. */
    COPIES,
    /** Allocates as many bytes as its last argument says. */
    RESERVES_BYTES,
    RESERVES_ELEMENTS,
    /** Parses a pattern, or takes microseconds for another reason. */
    SLOW,
    PRINTS,
    /** Asks whether a log level is enabled. */
    GUARDS_LOG,
    /** Any other call of a logger. Whether it calls back, as for {@code toString}, depends on the node. */
    LOGS,
    /** Returns a stream that no collection bounds. */
    GENERATES,
    /** Keeps all elements of its receiver, which is a stream. */
    BUFFERS,
    DEDUPLICATES,
    /** Returns a collector that keeps elements. */
    COLLECTS,
    PARALLELIZES;

    private static final Pattern CONTAINER =
            Pattern.compile("java/(util|io)/.*|java/lang/StringBu(ilder|ffer)|.*\\$Builder");
    private static final Pattern ADDS =
            Pattern.compile("(add|put|append|offer|push|insert|write|merge|compute).*|<init>");
    private static final Pattern BUFFER = Pattern.compile("java/io/.*|java/lang/StringBu(ilder|ffer)");
    private static final Pattern CREATOR = Pattern.compile(
            "java/lang/String(Builder|Buffer)?|java/util/(Arrays|Base64.*|HexFormat)|java/math/Big.*|.*/protobuf/ByteString");
    private static final Pattern ARITHMETIC = Pattern.compile("java/lang/(Math|StrictMath|Long|Integer|Character)");
    private static final Set<String> CREATES =
            Set.of("toByteArray", "toByteString", "toString", "toArray", "clone", "copyOf");
    private static final Set<String> RESERVES =
            Set.of("<init>", "allocate", "allocateDirect", "repeat", "copyOf", "ensureCapacity", "setLength");
    private static final Set<String> SLOW_NAMES =
            Set.of("format", "formatted", "matches", "find", "replaceAll", "compile", "parse", "getInstance");
    private static final Pattern LOGGER =
            Pattern.compile("(org/slf4j|org/apache/(commons/)?logging|java/util/logging)/.*|java/lang/System.Logger");
    private static final Set<String> LEVELS = Set.of("info", "warn", "warning", "error", "severe", "log");

    static LibraryCall of(MethodInsnNode call) {
        String owner = call.owner;
        String name = call.name;
        Type[] arguments = Type.getArgumentTypes(call.desc);
        int last = arguments.length == 0 ? Type.VOID : arguments[arguments.length - 1].getSort();
        boolean isLastObject = last == Type.OBJECT || last == Type.ARRAY;
        boolean isJdk = owner.startsWith("java/");
        boolean returnsStream = isJdk && call.desc.matches(".*\\)Ljava/util/stream/\\w*Stream;");
        if (returnsStream && name.matches("range(Closed)?|iterate|generate|ints|longs|doubles|datesUntil")) {
            return GENERATES;
        } else if (returnsStream && name.startsWith("parallel")) {
            return PARALLELIZES;
        } else if (returnsStream && name.equals("distinct")) {
            return DEDUPLICATES;
        } else if (owner.matches("java/util/stream/\\w*Stream") && name.matches("toList|toArray|sorted")) {
            return BUFFERS;
        } else if (owner.equals("java/util/stream/Collectors") && name.matches("to.*|joining|groupingBy.*")) {
            return COLLECTS;
        } else if (owner.endsWith("$Builder") && name.matches("add.*Builder")) {
            return GROWS;
        } else if (LOGGER.matcher(owner).matches()) {
            return name.matches("is.*Enabled.*|isLoggable") && call.desc.endsWith("Z") ? GUARDS_LOG : LOGS;
        } else if (owner.equals("java/io/PrintStream") || isJdk && name.equals("sleep")) {
            return PRINTS;
        } else if (isJdk && last == Type.INT && RESERVES.contains(name) && isSized(owner, name, arguments.length)) {
            return owner.startsWith("java/util/") && !call.desc.endsWith("[B") ? RESERVES_ELEMENTS : RESERVES_BYTES;
        } else if (last != Type.VOID
                && CONTAINER.matcher(owner).matches()
                && ADDS.matcher(name).matches()) {
            if (BUFFER.matcher(owner).matches()) {
                return isLastObject ? COPIES : APPENDS;
            }
            return !isLastObject ? GROWS : name.contains("All") || name.equals("<init>") ? COPIES : STORES;
        }
        return isJdk && SLOW_NAMES.contains(name) ? SLOW : ORDINARY;
    }

    /** The argument of another constructor may be a seed, a year or a value. */
    private static boolean isSized(String owner, String name, int arguments) {
        return !name.equals("<init>")
                || arguments == 1 && owner.matches("java/.*(List|Map|Set|Deque|Queue|Builder|Buffer|OutputStream)");
    }

    static int factorOf(MethodInsnNode call) {
        return BUFFER.matcher(call.owner).matches() ? Costs.BUFFER_FACTOR : 1;
    }

    /** Whether the result is a new value of any size. */
    static boolean createsResult(MethodInsnNode call) {
        Type result = Type.getReturnType(call.desc);
        return (result.getSort() == Type.OBJECT || result.getSort() == Type.ARRAY)
                && !result.getDescriptor().startsWith("Ljava/lang/StringBu")
                && (CREATES.contains(call.name) || CREATOR.matcher(call.owner).matches());
    }

    /** Whether the result is an element that a collection no longer keeps. */
    static boolean removesResult(MethodInsnNode call) {
        return call.owner.startsWith("java/util/")
                && call.desc.endsWith(")Ljava/lang/Object;")
                && call.name.matches("put|putIfAbsent|pop|(poll|remove)(First|Last)?");
    }

    /** The steps of the call itself, whatever its arguments are. */
    static int stepsOf(MethodInsnNode call) {
        if (LEVELS.contains(call.name) && LOGGER.matcher(call.owner).matches()) {
            return Costs.LOG_STEPS;
        }
        if (call.owner.startsWith("java/time/") && call.desc.endsWith(";")) {
            return Costs.TIME_CALL_STEPS;
        }
        boolean isArithmetic = ARITHMETIC.matcher(call.owner).matches() && !call.desc.contains(";");
        return isArithmetic ? Costs.ARITHMETIC_CALL_STEPS : Costs.CALL_STEPS;
    }
}
