package io.dsfm.ratis.application.jar.jvm;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Redirects a class's calls of the JVM's registries to {@link NativeLibraries}, {@link RegistryCalls} and {@link DriverCalls}. A
 * class loader has no hook for them.
 *
 * <p>No instruction moves, so this needs no bytecode library, which would reject the class files of later Java versions.
 *
 * <p>Source: The Java Virtual Machine Specification, chapters 4 and 6.
 */
public final class RedirectedCalls {

    /** {@code methods} matches a name followed by a descriptor. The target has a static method for each. */
    private record Redirect(String owner, Pattern methods, Class<?> target) {
        Redirect(String owner, String methods, Class<?> target) {
            this(owner, Pattern.compile(methods), target);
        }
    }

    /** The only owner whose methods are not static. */
    private static final String RUNTIME = "java/lang/Runtime";

    private static final List<Redirect> REDIRECTS = List.of(
            new Redirect("java/lang/System", "load(Library)?\\(.*", NativeLibraries.class),
            new Redirect(RUNTIME, "load(Library)?\\(.*", NativeLibraries.class),
            new Redirect(
                    "java/security/Security",
                    "(addProvider|insertProviderAt|removeProvider|getProviders?)\\(.*",
                    RegistryCalls.class),
            new Redirect("javax/crypto/Cipher", "getInstance\\((Ljava/lang/String;){2}\\).*", RegistryCalls.class),
            new Redirect("java/lang/management/ManagementFactory", "getPlatformMBeanServer\\(.*", RegistryCalls.class),
            new Redirect("javax/management/MBeanServerFactory", "findMBeanServer\\(.*", RegistryCalls.class),
            new Redirect("java/sql/DriverManager", "(getConnection|getDrivers?|drivers)\\(.*", DriverCalls.class));

    private static final String PACKAGE_PREFIX = RedirectedCalls.class.getPackageName() + ".";
    private static final int POOL_COUNT_OFFSET = 8;

    // Tags in the constant pool.
    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int STRING = 8;
    private static final int METHOD = 10;
    private static final int NAME_AND_TYPE = 12;
    private static final int METHOD_HANDLE = 15;
    private static final int METHOD_TYPE = 16;

    private static final byte STATIC_HANDLE = 6;

    // Opcodes.
    private static final int IINC = 132;
    private static final int TABLESWITCH = 170;
    private static final int LOOKUPSWITCH = 171;
    private static final int INVOKEVIRTUAL = 182;
    private static final int INVOKESTATIC = 184;
    private static final int WIDE = 196;

    /** The length of each instruction by opcode, 50 to a line; 0 if it varies. */
    private static final String LENGTHS =
            "11111111111111112323322222111111111111111111111111" + "11112222211111111111111111111111111111111111111111"
                    + "11111111111111111111111111111111311111111111111111"
                    + "11133333333333333332001111113333333553231133110433" + "55";

    private final ByteBuffer file;
    /** The offset of each constant's tag; 0 for an unused index. */
    private final int[] constants;

    /** Whether the class registers a security provider, so that its lookups probably check whether it must. */
    private final boolean registersProvider;

    private final int poolEnd;
    private final Set<Integer> redirected = new HashSet<>();
    private final ByteArrayOutputStream added = new ByteArrayOutputStream();
    private int nextConstant;

    private RedirectedCalls(byte[] classFile, boolean registersProvider) {
        this.registersProvider = registersProvider;
        file = ByteBuffer.wrap(classFile.clone());
        nextConstant = file.getChar(POOL_COUNT_OFFSET);
        constants = new int[nextConstant];
        int offset = POOL_COUNT_OFFSET + 2;
        int index = 1;
        while (index < constants.length) {
            constants[index] = offset;
            int tag = file.get(offset);
            offset += switch (tag) {
                case UTF8 -> 3 + file.getChar(offset + 1);
                case CLASS, STRING, METHOD_TYPE -> 3;
                case METHOD_HANDLE -> 4;
                case LONG, DOUBLE -> 9;
                default -> 5;
            };
            index += tag == LONG || tag == DOUBLE ? 2 : 1;
        }
        poolEnd = offset;
    }

    /** Whether a class belongs to this package, which redirected classes must be able to see. */
    public static boolean isSupport(String className) {
        return className.startsWith(PACKAGE_PREFIX);
    }

    /** Whether calls are redirected to a class, which each loader must then define itself. */
    public static boolean isTarget(String className) {
        return REDIRECTS.stream().anyMatch(each -> each.target().getName().equals(className));
    }

    /** Returns the class file of a {@linkplain #isTarget target}. */
    public static byte[] targetFile(String className) throws ClassNotFoundException {
        String file = className.substring(PACKAGE_PREFIX.length()) + ".class";
        try (InputStream in = RedirectedCalls.class.getResourceAsStream(file)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new ClassNotFoundException(className, e);
        }
    }

    /** Returns the class file with its calls redirected. */
    public static byte[] redirect(byte[] classFile) {
        String text = new String(classFile, StandardCharsets.ISO_8859_1);
        boolean mayCall = REDIRECTS.stream().anyMatch(each -> text.contains(each.owner()));
        boolean registersProvider = text.contains("addProvider") || text.contains("insertProviderAt");
        return mayCall ? new RedirectedCalls(classFile, registersProvider).rewrite() : classFile;
    }

    private byte[] rewrite() {
        for (int index = 1; index < constants.length; index++) {
            if (file.get(constants[index]) == METHOD) {
                redirectIfListed(index);
            }
        }
        if (redirected.isEmpty()) {
            return file.array();
        }
        makeHandlesStatic();
        file.position(poolEnd + 6); // after the access flags, the class and its superclass
        skip(2 * file.getChar()); // interfaces
        visitMembers(); // fields
        visitMembers(); // methods
        return ByteBuffer.allocate(file.capacity() + added.size())
                .put(file.array(), 0, poolEnd)
                .put(added.toByteArray())
                .put(file.array(), poolEnd, file.capacity() - poolEnd)
                .putChar(POOL_COUNT_OFFSET, (char) nextConstant)
                .array();
    }

    private void redirectIfListed(int method) {
        String owner = text(reference(reference(method, 0), 0));
        int name = reference(reference(method, 1), 0);
        int descriptor = reference(reference(method, 1), 1);
        for (Redirect each : REDIRECTS) {
            if (each.owner().equals(owner)
                    && each.methods().matcher(text(name) + text(descriptor)).matches()) {
                String receiver = owner.equals(RUNTIME) ? "L" + RUNTIME + ";" : "";
                int type = addText("(" + receiver + text(descriptor).substring(1));
                int target = addText(each.target().getName().replace('.', '/'));
                boolean isCheck = registersProvider && text(name).equals("getProvider");
                int newName = isCheck ? addText("getOwnProvider") : name;
                file.putChar(constants[method] + 1, (char) add(CLASS, target));
                file.putChar(constants[method] + 3, (char) add(NAME_AND_TYPE, newName, type));
                redirected.add(method);
            }
        }
    }

    private void makeHandlesStatic() {
        for (int offset : constants) {
            if (file.get(offset) == METHOD_HANDLE && isRedirected(offset + 2)) {
                file.put(offset + 1, STATIC_HANDLE);
            }
        }
    }

    private void visitMembers() {
        for (int members = file.getChar(); members > 0; members--) {
            skip(6); // access flags, name and type
            for (int attributes = file.getChar(); attributes > 0; attributes--) {
                String name = text(file.getChar());
                int length = file.getInt();
                if (name.equals("Code")) {
                    makeCallsStatic(file.position() + 8, file.getInt(file.position() + 4));
                }
                skip(length);
            }
        }
    }

    private void makeCallsStatic(int codeStart, int codeLength) {
        for (int offset = codeStart; offset < codeStart + codeLength; offset = nextInstruction(codeStart, offset)) {
            if (opcode(offset) == INVOKEVIRTUAL && isRedirected(offset + 1)) {
                file.put(offset, (byte) INVOKESTATIC);
            }
        }
    }

    private int nextInstruction(int codeStart, int offset) {
        int aligned = offset + 4 - (offset - codeStart) % 4;
        return switch (opcode(offset)) {
            case TABLESWITCH -> aligned + 12 + 4 * (file.getInt(aligned + 8) - file.getInt(aligned + 4) + 1);
            case LOOKUPSWITCH -> aligned + 8 + 8 * file.getInt(aligned + 4);
            case WIDE -> offset + (opcode(offset + 1) == IINC ? 6 : 4);
            default -> offset + LENGTHS.charAt(opcode(offset)) - '0';
        };
    }

    private int opcode(int offset) {
        return Byte.toUnsignedInt(file.get(offset));
    }

    private boolean isRedirected(int offset) {
        return redirected.contains((int) file.getChar(offset));
    }

    private void skip(int bytes) {
        file.position(file.position() + bytes);
    }

    /** Returns the first or second constant that a constant refers to. */
    private int reference(int constant, int ordinal) {
        return file.getChar(constants[constant] + 1 + 2 * ordinal);
    }

    private String text(int constant) {
        int offset = constants[constant];
        return new String(file.array(), offset + 3, file.getChar(offset + 1), StandardCharsets.ISO_8859_1);
    }

    private int addText(String text) {
        int index = add(UTF8, text.length());
        added.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
        return index;
    }

    /** Appends a constant with two-byte operands, and returns its index. */
    private int add(int tag, int... operands) {
        added.write(tag);
        for (int operand : operands) {
            added.write(operand >> Byte.SIZE);
            added.write(operand);
        }
        return nextConstant++;
    }
}
