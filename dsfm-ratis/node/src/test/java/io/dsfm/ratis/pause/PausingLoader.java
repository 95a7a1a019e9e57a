package io.dsfm.ratis.pause;

import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Loads its own copies of DSFM's and Ratis's classes, in which every lock boundary calls {@link Pause#onBoundary}. A
 * boundary is the moment before a thread takes a monitor or a lock, or after it has released one.
 */
public final class PausingLoader extends ClassLoader {

    private static final Pattern COPIED =
            Pattern.compile("(io\\.dsfm|org\\.apache\\.ratis)\\.(?!thirdparty\\.|proto\\.).*");
    private static final String PAUSE = Type.getInternalName(Pause.class);
    private static final Set<String> ACQUIRING = Set.of("lock", "lockInterruptibly", "tryLock");

    public PausingLoader() {
        super(PausingLoader.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!COPIED.matcher(name).matches() || name.startsWith(Pause.class.getName())) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (InputStream original = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (original == null) {
                throw new ClassNotFoundException(name);
            }
            ClassReader reader = new ClassReader(original);
            ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
            reader.accept(new Boundaries(writer, reader.getClassName()), 0);
            byte[] bytes = writer.toByteArray();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static void boundary(MethodVisitor code, String kind) {
        code.visitLdcInsn(kind);
        code.visitMethodInsn(Opcodes.INVOKESTATIC, PAUSE, "onBoundary", "(Ljava/lang/String;)V", false);
    }

    private static final class Boundaries extends ClassVisitor {

        private final String owner;

        Boundaries(ClassVisitor next, String owner) {
            super(Opcodes.ASM9, next);
            this.owner = owner;
        }

        @Override
        public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] thrown) {
            if ((access & Opcodes.ACC_SYNCHRONIZED) == 0) {
                return new InMethod(super.visitMethod(access, name, type, signature, thrown));
            }
            // The JVM takes the monitor before the first instruction, so the boundaries go into a wrapper.
            String locked = name + "$locked";
            boolean isStatic = (access & Opcodes.ACC_STATIC) != 0;
            wrap(
                    super.visitMethod(access & ~Opcodes.ACC_SYNCHRONIZED, name, type, signature, thrown),
                    locked,
                    type,
                    isStatic);
            int hidden = (access & ~(Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED)) | Opcodes.ACC_PRIVATE;
            return new InMethod(super.visitMethod(hidden, locked, type, signature, thrown));
        }

        private void wrap(MethodVisitor code, String locked, String type, boolean isStatic) {
            code.visitCode();
            boundary(code, "enter");
            int slot = 0;
            if (!isStatic) {
                code.visitVarInsn(Opcodes.ALOAD, slot++);
            }
            for (Type argument : Type.getArgumentTypes(type)) {
                code.visitVarInsn(argument.getOpcode(Opcodes.ILOAD), slot);
                slot += argument.getSize();
            }
            code.visitMethodInsn(isStatic ? Opcodes.INVOKESTATIC : Opcodes.INVOKESPECIAL, owner, locked, type, false);
            boundary(code, "exit");
            code.visitInsn(Type.getReturnType(type).getOpcode(Opcodes.IRETURN));
            code.visitMaxs(0, 0);
            code.visitEnd();
        }
    }

    private static final class InMethod extends MethodVisitor {

        InMethod(MethodVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == Opcodes.MONITORENTER) {
                boundary(mv, "enter");
            }
            super.visitInsn(opcode);
            if (opcode == Opcodes.MONITOREXIT) {
                boundary(mv, "exit");
            }
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String type, boolean isInterface) {
            boolean isLock = owner.startsWith("java/util/concurrent/locks/");
            if (isLock && ACQUIRING.contains(name)) {
                boundary(mv, "enter");
            }
            super.visitMethodInsn(opcode, owner, name, type, isInterface);
            if (isLock && name.equals("unlock")) {
                boundary(mv, "exit");
            }
        }
    }
}
