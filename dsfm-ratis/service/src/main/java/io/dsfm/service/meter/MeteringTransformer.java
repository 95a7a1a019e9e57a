package io.dsfm.service.meter;

import io.dsfm.statemachine.ClassTransformer;
import java.util.List;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassTooLargeException;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodTooLargeException;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;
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

    /** Creates the transformer. */
    public MeteringTransformer() {}

    @Override
    public boolean accepts(String name) {
        for (String prefix : UNMETERED) {
            if (name.startsWith(prefix)) {
                return false;
            }
        }
        return true;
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
