package io.dsfm.service.runtime;

import io.dsfm.service.Context;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What the constant pools of a service's classes show about its calls and events. It covers the service class, and every class that
 * is passed a {@link Context} from there.
 *
 * <p>It mainly serves reply handlers that name no rpc. Their rpc cannot be recorded in a row at the first call, because that would
 * change the state digests of existing logs.
 *
 * <p>Source: The Java Virtual Machine Specification, §4.4.
 */
final class SendingCode {

    /** An entry of a constant pool: a text, or the indexes of other entries. */
    private record Constant(int tag, String text, int first, int second) {}

    private static final String CONTEXT = internalName(Context.class);
    private static final Pattern RPC_NAME = Pattern.compile("[A-Z][a-z]\\w*");
    private static final int HEADER_BYTES = 8;
    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int STRING = 8;
    private static final int METHOD = 10;
    private static final int INTERFACE_METHOD = 11;
    private static final int METHOD_HANDLE = 15;
    private static final int METHOD_TYPE = 16;
    private static final Constant IGNORED = new Constant(0, "", 0, 0);

    private final Set<String> visited = new HashSet<>();
    private final Set<String> strings = new HashSet<>();
    private boolean sendsToOwner;
    private boolean sendsToGroup;
    private boolean readsCaller;
    private boolean emitsToAudience;

    SendingCode(List<Method> methods) {
        for (Method method : methods) {
            visit(method.getDeclaringClass(), internalName(method.getDeclaringClass()));
        }
    }

    /** Whether the code has this string constant. */
    boolean mentions(String text) {
        return strings.contains(text);
    }

    /** Whether the code calls {@code send} without a group. */
    boolean sendsToOwner() {
        return sendsToOwner;
    }

    /** Returns the string constants that could name an rpc of another group. */
    List<String> foreignNames() {
        return sendsToGroup
                ? strings.stream().filter(RPC_NAME.asMatchPredicate()).sorted().toList()
                : List.of();
    }

    boolean readsCaller() {
        return readsCaller;
    }

    boolean emitsToAudience() {
        return emitsToAudience;
    }

    private void visit(Class<?> origin, String name) {
        if (!visited.add(name)) {
            return;
        }
        List<Constant> pool = poolOf(origin, name);

        for (Constant constant : pool) {
            if (constant.tag() == STRING) {
                strings.add(pool.get(constant.first()).text());
            } else if (constant.tag() == METHOD || constant.tag() == INTERFACE_METHOD) {
                String owner = pool.get(pool.get(constant.first()).first()).text();
                Constant member = pool.get(constant.second());
                String descriptor = pool.get(member.second()).text();
                if (owner.equals(CONTEXT)) {
                    onContextCall(pool.get(member.first()).text(), descriptor);
                } else if (descriptor.contains(CONTEXT)) {
                    visit(origin, owner);
                }
            }
        }
    }

    private void onContextCall(String name, String descriptor) {
        boolean hasGroup = descriptor.startsWith("(Ljava/lang/String;Ljava/lang/String;");
        sendsToOwner |= name.equals("send") && !hasGroup;
        sendsToGroup |= name.equals("send") && hasGroup;
        emitsToAudience |= name.equals("emit") && descriptor.contains("/Audience;");
        readsCaller |= name.equals("caller") || name.equals("requireCaller");
    }

    /** Returns an empty pool if there is no class file. */
    private static List<Constant> poolOf(Class<?> origin, String name) {
        URL url = origin.getResource("/" + name + ".class");
        if (url == null) {
            return List.of();
        }
        try (InputStream file = open(url)) {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(file.readAllBytes()));
            in.skipNBytes(HEADER_BYTES);
            int count = in.readUnsignedShort();
            List<Constant> pool = new ArrayList<>(List.of(IGNORED));
            while (pool.size() < count) {
                readConstant(in, pool);
            }
            return pool;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read a class of the service: class=" + name, e);
        }
    }

    private static InputStream open(URL url) throws IOException {
        URLConnection connection = url.openConnection();
        connection.setUseCaches(false); // a cached jar may have been replaced, or be closed by another loader
        return connection.getInputStream();
    }

    private static void readConstant(DataInputStream in, List<Constant> pool) throws IOException {
        int tag = in.readUnsignedByte();
        switch (tag) {
            case UTF8 -> pool.add(new Constant(tag, in.readUTF(), 0, 0));
            case CLASS, STRING, METHOD_TYPE -> pool.add(new Constant(tag, "", in.readUnsignedShort(), 0));
            case METHOD_HANDLE -> pool.add(new Constant(tag, "", in.readUnsignedByte(), in.readUnsignedShort()));
            case LONG, DOUBLE -> {
                in.skipNBytes(Long.BYTES);
                pool.addAll(List.of(IGNORED, IGNORED)); // it takes two indexes
            }
            default -> pool.add(new Constant(tag, "", in.readUnsignedShort(), in.readUnsignedShort()));
        }
    }

    private static String internalName(Class<?> type) {
        return type.getName().replace('.', '/');
    }
}
