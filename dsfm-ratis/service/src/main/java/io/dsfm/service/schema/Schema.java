package io.dsfm.service.schema;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.dsfm.service.wire.ProtoFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The methods, tables, timers and message types of one build of a service.
 *
 * <p>Threading: immutable.
 */
public final class Schema {

    private static final int FORMAT = 1;

    private final ServiceDescriptor service;
    private final List<TableType> tables;
    private final List<Descriptor> timers;
    private final List<FileDescriptor> files;
    private final Map<String, Descriptor> messages;
    private final Map<String, Long> usesOfName;

    /** False for a build with an earlier library, whose events keep the names that they were exported with. */
    private final boolean hasReservedNames;

    /** A table's name, the stable name of its key type, and its row type. */
    public record TableType(String name, String keyType, Descriptor row) {}

    private Schema(
            ServiceDescriptor service, List<TableType> tables, List<Descriptor> timers, boolean hasReservedNames) {
        this.service = service;
        this.tables = List.copyOf(tables);
        this.timers = List.copyOf(timers);
        this.files = ProtoFiles.withImports(roots());
        this.messages = Collections.unmodifiableMap(ProtoFiles.messages(files));
        this.usesOfName = messages.values().stream()
                .filter(type -> !type.getFile().getName().equals("google/protobuf/descriptor.proto"))
                .collect(Collectors.groupingBy(Descriptor::getName, Collectors.counting()));
        this.hasReservedNames = hasReservedNames;
    }

    private List<FileDescriptor> roots() {
        List<FileDescriptor> roots = new ArrayList<>(List.of(service.getFile()));
        tables.forEach(table -> roots.add(table.row().getFile()));
        timers.forEach(timer -> roots.add(timer.getFile()));
        return roots;
    }

    public static Schema of(ServiceDescriptor service, List<TableType> tables, List<Descriptor> timers) {
        return new Schema(service, tables, timers, true);
    }

    /** Whether the method is declared with {@code idempotency_level = NO_SIDE_EFFECTS}. */
    public static boolean isQuery(MethodDescriptor method) {
        return method.getOptions().getIdempotencyLevel() == IdempotencyLevel.NO_SIDE_EFFECTS;
    }

    public ServiceDescriptor service() {
        return service;
    }

    public List<TableType> tables() {
        return tables;
    }

    public boolean hasTable(String name) {
        return tables.stream().anyMatch(table -> table.name().equals(name));
    }

    /** The message types that have a timer handler. */
    public List<Descriptor> timers() {
        return timers;
    }

    /** The message types in the files of the service, its rows and its timers, and in their imports, by name. */
    public Collection<Descriptor> messages() {
        return messages.values();
    }

    /**
     * The {@link #messages} without those of imports that declare custom options. Such a library's types describe the
     * schema rather than data, and their changes must not block an upgrade.
     */
    List<Descriptor> possibleEvents() {
        Set<String> names = new HashSet<>();
        roots().forEach(root -> addDataFiles(root, names));
        return messages.values().stream()
                .filter(type -> names.contains(type.getFile().getName()))
                .toList();
    }

    private static void addDataFiles(FileDescriptor file, Set<String> names) {
        if (names.add(file.getName())) {
            file.getDependencies().stream()
                    .filter(imported -> !declaresOptions(imported))
                    .forEach(imported -> addDataFiles(imported, names));
        }
    }

    private static boolean declaresOptions(FileDescriptor file) {
        return file.getExtensions().stream()
                .anyMatch(
                        extension -> extension.getContainingType().getFullName().startsWith("google.protobuf."));
    }

    /** Returns the type with this name among {@link #messages}, or null. */
    public @Nullable Descriptor message(String fullName) {
        return messages.get(fullName);
    }

    /**
     * Returns the type under which a message is printed and exported as an event. A top-level message in the service's
     * package always has its simple name. Any other has its full name if the simple one is ambiguous.
     */
    public String eventName(Descriptor type) {
        boolean isReserved = hasReservedNames
                && type.getContainingType() == null
                && type.getFile().getPackage().equals(service.getFile().getPackage());
        return isReserved || usesOfName.getOrDefault(type.getName(), 0L) == 1 ? type.getName() : type.getFullName();
    }

    /** Returns the method with exactly this name, or null. */
    public @Nullable MethodDescriptor method(String name) {
        for (MethodDescriptor method : service.getMethods()) {
            if (method.getName().equals(name)) {
                return method;
            }
        }
        return null;
    }

    /** Returns the methods with this name: the service's own first, then those of the other services in the schema's files. */
    public List<MethodDescriptor> methodsOfAllServices(String name) {
        return Stream.concat(Stream.of(service), files.stream().flatMap(file -> file.getServices().stream()))
                .distinct()
                .map(each -> each.findMethodByName(name))
                .filter(Objects::nonNull)
                .toList();
    }

    public MethodDescriptor requireMethod(String name) {
        MethodDescriptor method = method(name);
        if (method == null) {
            throw new IllegalArgumentException("unknown method: name='" + name + "', accepted: " + methodNames());
        }
        return method;
    }

    public List<String> methodNames() {
        return service.getMethods().stream().map(MethodDescriptor::getName).toList();
    }

    /** Encodes the schema for another build. The bytes depend on the Protobuf version, unlike a {@link Catalog}'s. */
    public byte[] encode() {
        return encode(List.of());
    }

    /** Also lists the names of the reply handlers, which only a node reads, for its metrics. */
    public byte[] encode(List<String> replyHandlers) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(FORMAT);
            out.writeInt(files.size());
            for (FileDescriptor file : files) {
                byte[] proto = file.toProto().toByteArray();
                out.writeInt(proto.length);
                out.write(proto);
            }
            out.writeUTF(service.getFile().getName());
            out.writeUTF(service.getName());
            out.writeInt(tables.size());
            for (TableType table : tables) {
                out.writeUTF(table.name());
                out.writeUTF(table.keyType());
                out.writeUTF(table.row().getFullName());
            }
            out.writeInt(timers.size());
            for (Descriptor timer : timers) {
                out.writeUTF(timer.getFullName());
            }
            out.writeBoolean(hasReservedNames); // earlier libraries neither write nor read this
            if (!replyHandlers.isEmpty()) {
                out.writeInt(replyHandlers.size());
                for (String name : replyHandlers) {
                    out.writeUTF(name);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Throws {@link IllegalArgumentException} if the bytes are not a schema. */
    public static Schema decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            int format = in.readUnsignedByte();
            if (format != FORMAT) {
                throw new IOException("unknown format " + format);
            }
            Map<String, FileDescriptor> files = readFiles(in);
            Map<String, Descriptor> messages = ProtoFiles.messages(List.copyOf(files.values()));
            ServiceDescriptor service = find(files, in.readUTF()).findServiceByName(in.readUTF());
            if (service == null) {
                throw new IOException("the service is missing");
            }
            List<TableType> tables = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                tables.add(new TableType(in.readUTF(), in.readUTF(), find(messages, in.readUTF())));
            }
            List<Descriptor> timers = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                timers.add(find(messages, in.readUTF()));
            }
            return new Schema(service, tables, timers, in.read() == 1);
        } catch (IOException | DescriptorValidationException e) {
            throw new IllegalArgumentException("not the schema of a service: " + e, e);
        }
    }

    private static Map<String, FileDescriptor> readFiles(DataInputStream in)
            throws IOException, DescriptorValidationException {
        Map<String, FileDescriptor> files = new LinkedHashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            FileDescriptorProto proto = FileDescriptorProto.parseFrom(in.readNBytes(in.readInt()));
            // Generated code leaves out imports that only declare options.
            FileDescriptor[] imports = proto.getDependencyList().stream()
                    .filter(files::containsKey)
                    .map(files::get)
                    .toArray(FileDescriptor[]::new);
            files.put(proto.getName(), FileDescriptor.buildFrom(proto, imports, true));
        }
        return files;
    }

    private static <T> T find(Map<String, T> byName, String name) throws IOException {
        T found = byName.get(name);
        if (found == null) {
            throw new IOException(name + " is missing");
        }
        return found;
    }
}
