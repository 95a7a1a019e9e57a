package io.dsfm.ratis.api.method;

import static com.google.common.base.Preconditions.checkArgument;
import static io.dsfm.service.text.JsonMessages.quote;

import com.google.common.base.Suppliers;
import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.network.api.TableFormat;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.service.Keys;
import io.dsfm.service.schema.Catalog;
import io.dsfm.service.schema.CatalogTypes;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.text.JsonMessages;
import io.dsfm.service.wire.Canonical;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The JSON of keys and rows. A row type comes from the schema if that has it, and otherwise from the catalog. */
public final class TableJson implements TableFormat {
    /** The largest whole number that every JSON reader keeps exactly. */
    static final long EXACT_MAX = (1L << 53) - 1;

    private static final Pattern TOKEN = Pattern.compile("\\w+|.");

    private final Map<String, List<String>> tokens = new HashMap<>();
    private final Map<String, Descriptor> types = new HashMap<>();
    private final Supplier<@Nullable Schema> schema;
    private final Supplier<Catalog> catalog;
    private final Supplier<Map<String, Descriptor>> catalogTypes;

    public TableJson(TablePage page) {
        schema = Suppliers.memoize(() -> page.getSchema().isEmpty()
                ? null
                : Schema.decode(page.getSchema().toByteArray()));
        catalog = Suppliers.memoize(() -> Catalog.decode(page.getCatalog().toByteArray()));
        catalogTypes = Suppliers.memoize(() -> CatalogTypes.of(catalog.get()));
    }

    @Override
    public List<List<String>> fieldNames(String fullName) {
        return catalog.get().fieldNames(fullName);
    }

    @Override
    public Descriptor type(String fullName) {
        return types.computeIfAbsent(
                fullName,
                name -> Optional.ofNullable(schema.get())
                        .map(known -> known.message(name))
                        .orElseGet(() -> catalogTypes.get().get(CatalogTypes.nameOf(name))));
    }

    @Override
    public String row(String rowType, byte[] row) {
        return JsonMessages.show(type(rowType), row, this::type);
    }

    @Override
    public Message parse(String rowType, byte[] row) {
        try {
            return Canonical.parseStored(DynamicMessage.getDefaultInstance(type(rowType)), row);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("a stored row is not a valid " + rowType, e);
        }
    }

    @Override
    public String field(Message row, FieldDescriptor field) {
        return JsonMessages.show(row, field, this::type);
    }

    @Override
    public Map<String, Boolean> columns(String rowType) {
        Map<String, Boolean> columns = new LinkedHashMap<>();
        if (!rowType.startsWith("google.protobuf.")) {
            type(rowType)
                    .getFields()
                    .forEach(field -> columns.put(field.getName(), field.getJavaType() == JavaType.LONG));
        }
        return columns;
    }

    @Override
    public Set<String> freeFormColumns(String rowType) {
        return columns(rowType).keySet().stream()
                .map(name -> type(rowType).findFieldByName(name))
                .filter(field -> field.getJavaType() == JavaType.MESSAGE && !field.isRepeated())
                .filter(field -> field.getMessageType().getFullName().equals("google.protobuf.Value"))
                .map(field -> field.getName())
                .collect(Collectors.toSet());
    }

    /** Splits a type such as {@code (string,long)} into names and punctuation. */
    private List<String> tokens(String keyType) {
        return tokens.computeIfAbsent(
                keyType,
                type -> TOKEN.matcher(type).results().map(MatchResult::group).toList());
    }

    @Override
    public String key(String keyType, byte[] key) {
        ByteBuffer in = ByteBuffer.wrap(key);
        StringBuilder json = new StringBuilder();
        for (String token : tokens(keyType)) {
            json.append(
                    switch (token) {
                        case "(" -> "[";
                        case "," -> ", ";
                        case ")" -> "]";
                        case "int" -> read(Keys.INT, in).toString();
                        case "string" -> quote(read(Keys.STRING, in));
                        case "bytes" ->
                            quote(Base64.getEncoder()
                                    .encodeToString(read(Keys.BYTES, in).toByteArray()));
                        case "time" ->
                            quote(Instant.EPOCH.plusNanos(read(Keys.LONG, in)).toString());
                        default -> {
                            Long number = read(Keys.LONG, in);
                            yield number >= -EXACT_MAX && number <= EXACT_MAX
                                    ? number.toString()
                                    : quote(number.toString());
                        }
                    });
        }
        return json.toString();
    }

    @Override
    public List<Object> keyParts(String keyType, byte[] key) {
        ByteBuffer in = ByteBuffer.wrap(key);
        List<Object> parts = new ArrayList<>();
        for (String token : tokens(keyType)) {
            switch (token) {
                case "(", ",", ")" -> {}
                case "int" -> parts.add(read(Keys.INT, in));
                case "string" -> parts.add(read(Keys.STRING, in));
                case "bytes" -> parts.add(read(Keys.BYTES, in));
                default -> parts.add(read(Keys.LONG, in));
            }
        }
        return parts;
    }

    private static <K> K read(Keys<K> type, ByteBuffer in) {
        K part = type.decode(ByteString.copyFrom(in.slice()).toByteArray());
        in.position(in.position() + type.encode(part).length);
        return part;
    }

    @Override
    public byte[] parseKey(String keyType, String text, boolean isPrefix) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        boolean isTuple = keyType.startsWith("(");
        try {
            JsonElement value = isTuple ? JsonMessages.tree(text) : new JsonPrimitive(text);
            write(tokens(keyType).iterator(), value, isPrefix, out);
        } catch (IllegalArgumentException | IllegalStateException e) {
            String found = "invalid " + (isPrefix ? "prefix: " : "key: ") + Refusal.quote(text);
            String array = "a JSON array with the " + (isPrefix ? "first " : "") + "parts of ";
            String accepted = (isTuple ? array : "a value of type ") + keyType.replace("bytes", "bytes in Base64");
            throw new IllegalArgumentException(found + ", accepted: " + accepted, e);
        }
        // Without its terminator, a string also matches the longer ones that start with it.
        boolean isOpenEnded = isPrefix && (keyType.equals("string") || keyType.equals("bytes"));
        return Arrays.copyOf(out.toByteArray(), out.size() - (isOpenEnded ? Keys.STRING.encode("").length : 0));
    }

    /** Encodes one value, and consumes the tokens of its type. A prefix may end before its tuple does. */
    private static void write(Iterator<String> type, JsonElement value, boolean isPrefix, ByteArrayOutputStream out) {
        String token = type.next();
        if (token.equals("(")) {
            Iterator<JsonElement> parts = value.getAsJsonArray().iterator();
            while (parts.hasNext()) {
                checkArgument(!token.equals(")")); // more parts than the type has
                JsonElement part = parts.next();
                boolean isLast = !parts.hasNext();
                write(type, part, isPrefix && isLast, out);
                token = type.next(); // a comma, or the end of the tuple
            }
            checkArgument(isPrefix || token.equals(")"));
            return;
        }
        String text = value.getAsJsonPrimitive().getAsString();
        out.writeBytes(
                switch (token) {
                    case "int" -> Keys.INT.encode(Integer.valueOf(text));
                    case "long" -> Keys.LONG.encode(Long.valueOf(text));
                    case "string" -> Keys.STRING.encode(text);
                    case "bytes" ->
                        Keys.BYTES.encode(
                                ByteString.copyFrom(Base64.getDecoder().decode(text)));
                    default -> throw new IllegalArgumentException(token);
                });
    }
}
