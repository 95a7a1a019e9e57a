package io.dsfm.ratis.node.preflight;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The constants of a service class, and of the classes that it refers to and that use a {@code Context}. A node reads them itself,
 * because it does not have the service library.
 *
 * <p>Source: The Java Virtual Machine Specification, §4.4.
 */
final class ServiceConstants {

    private static final String CONTEXT = "io/dsfm/service/Context";
    private static final Pattern SEND_TO_OWNER = Pattern.compile("\\(Ljava/lang/String;L[\\w/]+/protobuf/Message;\\)V");
    private static final Pattern SEND_TO_GROUP =
            Pattern.compile("\\((Ljava/lang/String;){2}L[\\w/]+/protobuf/Message;\\)V");
    private static final int HEADER_BYTES = 8;
    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int STRING = 8;
    private static final int METHOD_HANDLE = 15;
    private static final int METHOD_TYPE = 16;

    private final Class<?> service;
    private final Set<String> visited = new HashSet<>(Set.of(CONTEXT));
    private final Set<String> strings = new TreeSet<>();
    private final Set<String> symbols = new HashSet<>();

    ServiceConstants(Class<?> service) throws IOException {
        this.service = service;
        for (Class<?> type = service; type != null; type = type.getSuperclass()) {
            visit(type.getName().replace('.', '/'));
        }
    }

    /** The string literals, in order. */
    Set<String> strings() {
        return strings;
    }

    boolean sendsToOwner() {
        return symbols.stream().anyMatch(SEND_TO_OWNER.asMatchPredicate());
    }

    boolean sendsToGroup() {
        return symbols.stream().anyMatch(SEND_TO_GROUP.asMatchPredicate());
    }

    private void visit(String name) throws IOException {
        if (name.startsWith("java/") || !visited.add(name)) {
            return;
        }
        URL url = service.getResource("/" + name + ".class");
        if (url == null) {
            return;
        }
        URLConnection connection = url.openConnection();
        connection.setUseCaches(false); // a cached jar may have been replaced, or be closed by another loader
        try (InputStream file = connection.getInputStream()) {
            read(new DataInputStream(new ByteArrayInputStream(file.readAllBytes())));
        }
    }

    private void read(DataInputStream in) throws IOException {
        Map<Integer, String> texts = new HashMap<>();
        List<Integer> literals = new ArrayList<>();
        List<Integer> classes = new ArrayList<>();
        in.skipNBytes(HEADER_BYTES);
        int count = in.readUnsignedShort();
        for (int index = 1; index < count; index++) {
            switch (in.readUnsignedByte()) {
                case UTF8 -> texts.put(index, in.readUTF());
                case STRING -> literals.add(in.readUnsignedShort());
                case CLASS -> classes.add(in.readUnsignedShort());
                case METHOD_TYPE -> in.skipNBytes(Short.BYTES);
                case METHOD_HANDLE -> in.skipNBytes(Byte.BYTES + Short.BYTES);
                case LONG, DOUBLE -> {
                    in.skipNBytes(Long.BYTES);
                    index++; // it takes two indexes
                }
                default -> in.skipNBytes(Integer.BYTES);
            }
        }

        if (texts.values().stream().anyMatch(text -> text.contains(CONTEXT))) {
            symbols.addAll(texts.values());
            literals.forEach(index -> strings.add(texts.get(index)));
            for (int index : classes) {
                visit(texts.get(index));
            }
        }
    }
}
