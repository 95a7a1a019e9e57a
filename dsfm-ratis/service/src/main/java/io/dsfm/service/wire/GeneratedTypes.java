package io.dsfm.service.wire;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the classes that {@code protoc} has generated for message types.
 *
 * <p>Threading: thread-safe.
 */
public final class GeneratedTypes {

    private final ClassLoader loader;
    private final Map<Descriptor, Message> prototypes = new ConcurrentHashMap<>();

    public GeneratedTypes(ClassLoader loader) {
        this.loader = loader;
    }

    /**
     * Returns the default instance of a generated class.
     *
     * @throws IllegalArgumentException if it is not a generated message class
     */
    public static <M extends Message> M prototype(Class<M> type) {
        try {
            return type.cast(type.getMethod("getDefaultInstance").invoke(null));
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("not a generated message class: type=" + type.getName(), e);
        }
    }

    /** Throws {@link IllegalArgumentException} if the bytes are not a message of the prototype's type. */
    @SuppressWarnings("unchecked")
    public static <M extends Message> M parse(M prototype, byte[] bytes) {
        try {
            return (M) prototype.getParserForType().parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(
                    "not a valid " + prototype.getDescriptorForType().getFullName()
                            + "; check that the .proto file is compatible with the group's",
                    e);
        }
    }

    public static void requireType(Descriptor expected, Message message, String role, String method) {
        String found = message.getDescriptorForType().getFullName();
        if (!found.equals(expected.getFullName())) {
            throw new IllegalArgumentException("wrong " + role + " type: method=" + method + ", type=" + found
                    + ", accepted: " + expected.getFullName());
        }
    }

    /** Returns the type's default instance, which is a {@link DynamicMessage} if the type has no generated class. */
    public Message prototype(Descriptor type) {
        return prototypes.computeIfAbsent(type, this::find);
    }

    /** The class name depends on options and on the edition, so this tries each possibility. */
    private Message find(Descriptor type) {
        FileDescriptor file = type.getFile();
        String javaPackage =
                file.getOptions().hasJavaPackage() ? file.getOptions().getJavaPackage() : file.getPackage();
        String prefix = javaPackage.isEmpty() ? "" : javaPackage + ".";
        String name = type.getFullName()
                .substring(file.getPackage().isEmpty() ? 0 : file.getPackage().length() + 1)
                .replace('.', '$');
        String outer =
                file.getOptions().hasJavaOuterClassname() ? file.getOptions().getJavaOuterClassname() : camelCase(file);
        for (String enclosing : List.of("", outer + "$", outer + "OuterClass$", outer + "Proto$")) {
            try {
                Class<?> candidate = Class.forName(prefix + enclosing + name, false, loader);
                if (Message.class.isAssignableFrom(candidate)) {
                    Message prototype = prototype(candidate.asSubclass(Message.class));
                    if (prototype.getDescriptorForType().getFullName().equals(type.getFullName())) {
                        return prototype;
                    }
                }
            } catch (ClassNotFoundException | NoClassDefFoundError e) {
                // Try the next name.
            }
        }
        return DynamicMessage.getDefaultInstance(type);
    }

    private static String camelCase(FileDescriptor file) {
        String base =
                file.getName().substring(file.getName().lastIndexOf('/') + 1).replaceFirst("\\.proto$", "");
        StringBuilder name = new StringBuilder();
        boolean isWordStart = true;
        for (int i = 0; i < base.length(); i++) {
            char c = base.charAt(i);
            if (c < 128 && Character.isLetterOrDigit(c)) {
                name.append(isWordStart ? Character.toUpperCase(c) : c);
            }
            isWordStart = c >= 128 || !Character.isLetter(c);
        }
        return name.toString();
    }
}
