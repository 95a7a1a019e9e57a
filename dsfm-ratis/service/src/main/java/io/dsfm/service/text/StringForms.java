package io.dsfm.service.text;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts a {@code Timestamp}, {@code Duration} or {@code FieldMask} with {@code JsonFormat}, unless that would change
 * its meaning. On its own, it reads February 31 as March 3, ignores what follows nine decimals, and prints the path
 * {@code line_1} so that it is read as {@code line1}.
 */
final class StringForms {

    private static final String DECIMALS = "(?:\\.\\d{0,9}+0*+)?";
    private static final Pattern DURATION = Pattern.compile("[-+]?\\d++" + DECIMALS + "s");
    private static final Pattern TIMESTAMP = Pattern.compile(
            "(\\d{4})-(\\d\\d?)-(\\d\\d?)T(\\d\\d?):(\\d\\d?):(\\d\\d?)" + DECIMALS + "(?:Z|[-+](\\d\\d?):(\\d\\d))");

    private StringForms() {}

    /** Returns the message, or null if the text is not a value of the type. */
    static @Nullable Message parse(Descriptor type, String text) {
        boolean isValid = switch (type.getName()) {
            case "Timestamp" -> isTime(text);
            case "Duration" -> DURATION.matcher(text).matches();
            default -> Scalars.isUnicode(text);
        };
        return isValid ? withJsonFormat(type, new JsonPrimitive(text)) : null;
    }

    /** Returns null if {@code JsonFormat} rejects the value. */
    static @Nullable Message withJsonFormat(Descriptor type, JsonElement json) {
        try {
            DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
            JsonFormat.parser().merge(json.toString(), message);
            return message.build();
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    /** Returns the text, or null if the value has none, such as a time in the year 10000. */
    static @Nullable String format(Message message) {
        Descriptor type = message.getDescriptorForType();
        try {
            String text = JsonSyntax.parse(JsonFormat.printer().print(message)).getAsString();
            if (!type.getName().equals("FieldMask")) {
                return text;
            }
            Message again = parse(type, text);
            return again != null && again.getAllFields().equals(message.getAllFields()) ? text : null;
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return null;
        }
    }

    /** Describes what {@link #parse} accepts. */
    static String accepted(Descriptor type) {
        return switch (type.getName()) {
            case "Timestamp" ->
                "a time such as \"2030-01-31T12:00:00Z\" that exists, in the years 1 to 9999, with up to 9 decimals";
            case "Duration" -> "seconds such as \"1.5s\", within 10,000 years, with up to 9 decimals";
            default -> "paths such as \"owner,address.zipCode\"";
        };
    }

    private static boolean isTime(String text) {
        Matcher time = TIMESTAMP.matcher(text);
        if (!time.matches()) {
            return false;
        }
        int[] part = new int[time.groupCount()];
        Arrays.setAll(part, i -> time.group(i + 1) == null ? 0 : Integer.parseInt(time.group(i + 1)));
        try {
            var unusedTime = LocalDateTime.of(part[0], part[1], part[2], part[3], part[4], part[5]);
            var unusedOffset = LocalTime.of(part[6], part[7]);
            return true;
        } catch (DateTimeException e) {
            return false;
        }
    }
}
