package io.dsfm.service.guard;

import io.dsfm.statemachine.ClassTransformer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassTooLargeException;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodTooLargeException;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Makes the application's classes, and those of its libraries, call the {@link Guard}. It leaves out DSFM's runtime and
 * Protobuf, including generated code, which must not be stopped while they update a store or a cache.
 *
 * <p>Threading: stateless.
 */
public final class GuardTransformer implements ClassTransformer {

    private static final String PROTOBUF = "com/google/protobuf/";
    private static final String[] EXCLUDED = {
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
        return Stream.of(EXCLUDED).noneMatch(name::startsWith);
    }

    @Override
    public byte[] transform(byte[] classFile) {
        ClassReader reader = new ClassReader(classFile);
        if (isProtobuf(reader.getSuperName())
                || List.of(reader.getInterfaces()).stream().anyMatch(GuardTransformer::isProtobuf)) {
            return classFile;
        }
        ClassNode type = new ClassNode();
        reader.accept(type, 0);
        if (isGeneratedFile(type)) {
            return classFile;
        }
        Set<String> callbacks = callbacks(type);
        for (MethodNode method : type.methods) {
            if (method.instructions.size() > 0) {
                new GuardedMethod(method).rewrite(mayBeCalledByJdk(method, callbacks));
            }
        }
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        try {
            type.accept(writer);
            return writer.toByteArray();
        } catch (MethodTooLargeException | ClassTooLargeException e) {
            return classFile; // its loops can be stopped only where they call other classes
        }
    }

    /** The JDK's code, such as a future, may swallow what such a method throws. */
    private static boolean mayBeCalledByJdk(MethodNode method, Set<String> callbacks) {
        boolean isPrivate = (method.access & Opcodes.ACC_PRIVATE) != 0;
        return !method.name.startsWith("<") && (!isPrivate || callbacks.contains(method.name));
    }

    /** Returns the names of the methods that lambdas and method references in this class refer to. */
    private static Set<String> callbacks(ClassNode type) {
        Set<String> names = new HashSet<>();
        for (MethodNode method : type.methods) {
            for (AbstractInsnNode next : method.instructions) {
                if (next instanceof InvokeDynamicInsnNode site
                        && site.bsm.getOwner().equals("java/lang/invoke/LambdaMetafactory")
                        && site.bsmArgs[1] instanceof Handle target
                        && target.getOwner().equals(type.name)
                        && target.getTag() != Opcodes.H_NEWINVOKESPECIAL) {
                    names.add(target.getName());
                }
            }
        }
        return names;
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
