package io.dsfm.service.meter;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.MethodInsnNode;

/**
 * What a call into the JDK or Protobuf does, judged by its name. Their code differs between versions and is not counted,
 * so the caller pays by the size of the last argument, the receiver or the result.
 */
enum LibraryCall {
    ORDINARY,
    /** Adds a primitive value to a collection. */
    GROWS,
    /** Adds a primitive value to a buffer. */
    APPENDS,
    /** Adds its last argument to a collection. */
    STORES,
    /** Adds an element to a list at an index. */
    INSERTS,
    /** Removes an element from a list at an index. */
    DELETES,
    /** Copies as many elements as its last argument says. */
    MOVES,
    /** Copies the content of its last argument. */
    COPIES,
    /** Allocates as many bytes as its last argument says. */
    RESERVES_BYTES,
    RESERVES_ELEMENTS,
    /** Visits each element of its last operand, which is an argument or the receiver. */
    VISITS_LAST,
    /** Has two operands, and visits each element of the first. */
    VISITS_FIRST,
    /** Like {@link #VISITS_FIRST}, unless the operand is a set or a map. */
    SEARCHES,
    /** Parses a pattern, or takes microseconds for another reason. */
    SLOW,
    PRINTS,
    /** Asks whether a log level is enabled. */
    GUARDS_LOG,
    /** Any other call of a logger. Whether it calls back, as for {@code toString}, depends on the node. */
    LOGS,
    SLEEPS;

    private static final Pattern CONTAINER =
            Pattern.compile("java/(util|io)/.*|java/lang/StringBu(ilder|ffer)|.*\\$Builder");
    private static final Pattern ADDS =
            Pattern.compile("(add|put|append|offer|push|insert|write|merge|compute).*|<init>");
    private static final Pattern BUFFER = Pattern.compile("java/io/.*|java/lang/StringBu(ilder|ffer)");
    private static final Pattern CREATOR = Pattern.compile(
            "java/lang/String(Builder|Buffer)?|java/util/(Arrays|Base64.*|HexFormat)|java/math/Big.*|.*/protobuf/ByteString");
    private static final Pattern ARITHMETIC = Pattern.compile("java/lang/(Math|StrictMath|Long|Integer|Character)");
    private static final Set<String> CREATES =
            Set.of("toByteArray", "toByteString", "toString", "toArray", "toList", "collect", "clone", "copyOf");
    private static final Set<String> RESERVES =
            Set.of("<init>", "allocate", "allocateDirect", "repeat", "copyOf", "ensureCapacity", "setLength");
    private static final Pattern VISITS =
            Pattern.compile("contains(All|Value)?|(lastI|i)ndexOf|remove(All|If)?|retainAll"
                    + "|sort|reverse|shuffle|fill|max|min|frequency|stream|(deepH|h)ashCode|digest|update");
    private static final Set<String> SLOW_NAMES =
            Set.of("format", "formatted", "matches", "find", "replaceAll", "compile", "parse", "getInstance", "sorted");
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
        if (name.equals("sleep") && isJdk) {
            return owner.equals("java/lang/Thread") && last == Type.LONG ? SLEEPS : PRINTS;
        } else if (LOGGER.matcher(owner).matches()) {
            return name.matches("is.*Enabled.*|isLoggable") && call.desc.endsWith("Z") ? GUARDS_LOG : LOGS;
        } else if (owner.equals("java/io/PrintStream")) {
            return PRINTS;
        } else if (name.equals("toBuilder") && arguments.length == 0 && call.getOpcode() != Opcodes.INVOKESTATIC) {
            return VISITS_LAST;
        } else if (isJdk && name.equals("arraycopy") && last == Type.INT) {
            return MOVES;
        } else if (owner.matches("java/util/.*List")
                && call.getOpcode() != Opcodes.INVOKESTATIC
                && (name + call.desc).matches("(add\\(IL[^;]*;\\)V|remove\\(I\\).*)")) {
            return name.equals("add") ? INSERTS : DELETES;
        } else if (isJdk && last == Type.INT && RESERVES.contains(name) && isSized(owner, name, arguments.length)) {
            return owner.startsWith("java/util/") && !call.desc.endsWith("[B") ? RESERVES_ELEMENTS : RESERVES_BYTES;
        } else if (last != Type.VOID
                && CONTAINER.matcher(owner).matches()
                && ADDS.matcher(name).matches()) {
            if (BUFFER.matcher(owner).matches()) {
                return isLastObject ? COPIES : APPENDS;
            }
            return !isLastObject ? GROWS : name.contains("All") || name.equals("<init>") ? COPIES : STORES;
        } else if (isJdk && VISITS.matcher(name).matches()) {
            return ofVisit(call, arguments);
        }
        return isJdk && SLOW_NAMES.contains(name) ? SLOW : ORDINARY;
    }

    private static LibraryCall ofVisit(MethodInsnNode call, Type[] arguments) {
        List<Type> operands = new ArrayList<>(List.of(arguments));
        if (call.getOpcode() != Opcodes.INVOKESTATIC && !call.owner.startsWith("java/security/")) {
            operands.add(0, Type.getObjectType(call.owner));
        }
        if (operands.isEmpty()
                || operands.get(0).getSort() < Type.ARRAY
                || call.desc.startsWith("()") && call.name.equals("remove")) {
            return ORDINARY;
        } else if (operands.size() == 1) {
            return VISITS_LAST;
        }
        if (operands.size() > 2 || operands.get(1).getSize() == 2) {
            return SLOW;
        }
        return call.name.matches("contains(All)?|remove(All)?") ? SEARCHES : VISITS_FIRST;
    }

    /** The argument of another constructor may be a seed, a year or a value. */
    private static boolean isSized(String owner, String name, int arguments) {
        return !name.equals("<init>")
                || arguments == 1 && owner.matches("java/.*(List|Map|Set|Deque|Queue|Builder|Buffer|OutputStream)");
    }

    /** How many times a call copies or visits its value. */
    static int factorOf(MethodInsnNode call) {
        return call.name.equals("sort") || call.name.equals("toBuilder")
                ? Costs.SORT_PASSES
                : BUFFER.matcher(call.owner).matches() ? Costs.BUFFER_FACTOR : 1;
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
        boolean isArithmetic = ARITHMETIC.matcher(call.owner).matches() && !call.desc.contains(";");
        return isArithmetic ? Costs.ARITHMETIC_CALL_STEPS : Costs.CALL_STEPS;
    }
}
