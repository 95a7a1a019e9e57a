package io.dsfm.ratis.harness.agent;

import java.lang.instrument.ClassFileTransformer;
import java.nio.charset.StandardCharsets;
import java.security.ProtectionDomain;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Redirects file operations in Ratis and DSFM classes to the static methods of the same name in {@link SyncJournal}.
 * The operands stay the same, so stack map frames need no update.
 *
 * <p>Threading: any thread.
 */
final class CallPatcher implements ClassFileTransformer {

    private static final String AGENT_PACKAGE = "io/dsfm/ratis/harness/agent/";
    private static final String CHANNELS = "java/nio/channels/";
    private static final String USABLE_SPACE = "getUsableSpace";
    private static final Set<String> REDIRECTED = Set.of(
            CHANNELS
                    + "FileChannel.open(Ljava/nio/file/Path;[Ljava/nio/file/OpenOption;)Ljava/nio/channels/FileChannel;",
            CHANNELS + "FileChannel.write(Ljava/nio/ByteBuffer;)I",
            CHANNELS + "FileChannel.write(Ljava/nio/ByteBuffer;J)I",
            CHANNELS + "FileChannel.read(Ljava/nio/ByteBuffer;)I",
            CHANNELS + "FileChannel.read(Ljava/nio/ByteBuffer;J)I",
            CHANNELS + "FileChannel.force(Z)V",
            "java/io/File." + USABLE_SPACE + "()J",
            CHANNELS + "Channels.newOutputStream(Ljava/nio/channels/WritableByteChannel;)Ljava/io/OutputStream;");

    @Override
    public byte @Nullable [] transform(
            @Nullable ClassLoader loader,
            @Nullable String name,
            @Nullable Class<?> redefined,
            @Nullable ProtectionDomain domain,
            byte[] classFile) {
        // An application's own class loader may not see the agent.
        boolean isTarget = name != null
                && ClassLoader.getSystemClassLoader().equals(loader)
                && (name.startsWith("org/apache/ratis/") || name.startsWith("io/dsfm/"))
                && !name.startsWith(AGENT_PACKAGE);
        return isTarget ? patch(classFile) : null;
    }

    /** Returns the patched class, or null if the class neither uses NIO channels nor asks for free space. */
    byte @Nullable [] patch(byte[] classFile) {
        String text = new String(classFile, StandardCharsets.ISO_8859_1);
        if (!text.contains(CHANNELS) && !text.contains(USABLE_SPACE)) {
            return null; // parsing every class would slow down node startup
        }
        ClassReader reader = new ClassReader(classFile);
        ClassWriter writer = new ClassWriter(reader, 0);
        reader.accept(
                new ClassVisitor(Opcodes.ASM9, writer) {
                    @Override
                    public MethodVisitor visitMethod(
                            int access, String name, String descriptor, String signature, String[] exceptions) {
                        return new Redirector(super.visitMethod(access, name, descriptor, signature, exceptions));
                    }
                },
                0);
        return writer.toByteArray();
    }

    private static final class Redirector extends MethodVisitor {

        Redirector(MethodVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (opcode == Opcodes.INVOKESPECIAL || !REDIRECTED.contains(owner + "." + name + descriptor)) {
                super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
                return;
            }
            // The receiver of an instance method becomes the first argument.
            String replacement =
                    opcode == Opcodes.INVOKESTATIC ? descriptor : "(L" + owner + ";" + descriptor.substring(1);
            super.visitMethodInsn(Opcodes.INVOKESTATIC, AGENT_PACKAGE + "SyncJournal", name, replacement, false);
        }
    }
}
