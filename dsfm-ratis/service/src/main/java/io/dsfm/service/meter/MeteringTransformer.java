package io.dsfm.service.meter;

import io.dsfm.statemachine.ClassTransformer;
import java.util.List;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassTooLargeException;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodTooLargeException;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Makes the application's classes, and those of its libraries, report to the {@link Meter}. It leaves out DSFM's runtime and
 * Protobuf, including generated code: their work depends on caches, which differ between nodes.
 *
 * <p>Threading: stateless.
 */
public final class MeteringTransformer implements ClassTransformer {

    private static final String PROTOBUF = "com/google/protobuf/";
    private static final String[] UNMETERED = {
        "io.dsfm.service.",
        "io.dsfm.statemachine.",
        "io.dsfm.ratis.",
        "com.google.protobuf.",
        "com.google.gson.",
        "org.objectweb.asm.",
        "org.rocksdb."
    };

    @Override
    public boolean accepts(String name) {
        return Stream.of(UNMETERED).noneMatch(name::startsWith);
    }

    @Override
    public byte[] transform(byte[] classFile) {
        ClassReader reader = new ClassReader(classFile);
        if (isProtobuf(reader.getSuperName())
                || List.of(reader.getInterfaces()).stream().anyMatch(MeteringTransformer::isProtobuf)) {
            return classFile;
        }
        ClassNode type = new ClassNode();
        reader.accept(type, ClassReader.EXPAND_FRAMES);
        if (isGeneratedFile(type)) {
            return classFile;
        }
        long fields = type.fields.stream()
                .filter(field -> (field.access & Opcodes.ACC_STATIC) == 0)
                .count();
        for (MethodNode method : List.copyOf(type.methods)) {
            for (AbstractInsnNode next : method.instructions) {
                if (next instanceof InvokeDynamicInsnNode site
                        && site.bsm.getName().equals("metafactory")) {
                    expandReference(type, site);
                }
            }
        }
        for (MethodNode method : type.methods) {
            if (method.instructions.size() > 0) {
                new MeteredMethod(method).rewrite(fields);
            }
        }
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        try {
            type.accept(writer);
            return writer.toByteArray();
        } catch (MethodTooLargeException | ClassTooLargeException e) {
            return classFile; // on every node alike
        }
    }

    /** Turns a method reference such as {@code list::add} into a lambda, so that it has a call site to charge. */
    private static void expandReference(ClassNode type, InvokeDynamicInsnNode site) {
        Handle target = (Handle) site.bsmArgs[1];
        int opcode = target.isInterface() ? Opcodes.INVOKEINTERFACE : Opcodes.INVOKEVIRTUAL;
        MethodInsnNode call = new MethodInsnNode(opcode, target.getOwner(), target.getName(), target.getDesc());
        boolean isVirtual = target.getTag() == Opcodes.H_INVOKEVIRTUAL || target.getTag() == Opcodes.H_INVOKEINTERFACE;
        boolean hasFlatCost = LibraryCall.of(call) == LibraryCall.ORDINARY && !LibraryCall.createsResult(call);
        if (!isVirtual || hasFlatCost) {
            return;
        }
        Type[] captured = Type.getArgumentTypes(site.desc);
        String desc =
                "(" + (captured.length > 0 ? captured[0] : Type.getObjectType(call.owner)) + call.desc.substring(1);
        int access = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
        MethodNode lambda = new MethodNode(access, "metered$" + type.methods.size(), desc, null, null);
        for (Type parameter : Type.getArgumentTypes(desc)) {
            lambda.visitVarInsn(parameter.getOpcode(Opcodes.ILOAD), lambda.maxLocals);
            lambda.maxLocals += parameter.getSize();
        }
        lambda.instructions.add(call);
        lambda.visitInsn(Type.getReturnType(desc).getOpcode(Opcodes.IRETURN));
        type.methods.add(lambda);
        boolean isInterface = (type.access & Opcodes.ACC_INTERFACE) != 0;
        site.bsmArgs[1] = new Handle(Opcodes.H_INVOKESTATIC, type.name, lambda.name, desc, isInterface);
    }

    private static boolean isProtobuf(String name) {
        return name != null && name.startsWith(PROTOBUF);
    }

    /** Older versions of {@code protoc} give a file's outer class no superclass. */
    private static boolean isGeneratedFile(ClassNode type) {
        return type.methods.stream()
                .anyMatch(method ->
                        method.name.equals("registerAllExtensions") && method.desc.startsWith("(L" + PROTOBUF));
    }
}
