package io.dsfm.service.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.dsfm.service.wire.Canonical;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Compares two versions' canonical bytes of a message, ignoring the fields that only one version declares. */
record SharedFields(Schema earlier, Schema later) {

    private static final String ANY = "google.protobuf.Any";

    boolean areEqual(String typeName, byte[] earlierBytes, byte[] laterBytes) {
        try {
            return areEqual(typeName, ByteString.copyFrom(earlierBytes), ByteString.copyFrom(laterBytes), 0);
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }

    private boolean areEqual(String typeName, ByteString one, ByteString other, int depth)
            throws InvalidProtocolBufferException {
        return areEqual(earlier.message(typeName), later.message(typeName), one, other, depth);
    }

    private boolean areEqual(
            @Nullable Descriptor earlierType,
            @Nullable Descriptor laterType,
            ByteString one,
            ByteString other,
            int depth)
            throws InvalidProtocolBufferException {
        if (one.equals(other)) {
            return true;
        }
        if (earlierType == null || laterType == null || depth > Canonical.DEPTH_MAX) {
            return false;
        }
        // Parsed without a type, so that neither version's view of a value gets in the way.
        UnknownFieldSet before = UnknownFieldSet.parseFrom(one);
        UnknownFieldSet after = UnknownFieldSet.parseFrom(other);
        if (earlierType.getFullName().equals(ANY)) {
            String url = single(before.getField(1)).toStringUtf8();
            String content = url.substring(url.lastIndexOf('/') + 1);
            return before.getField(1).equals(after.getField(1))
                    && areEqual(content, single(before.getField(2)), single(after.getField(2)), depth + 1);
        }
        Set<Integer> numbers = new TreeSet<>(before.asMap().keySet());
        numbers.addAll(after.asMap().keySet());
        for (int number : numbers) {
            FieldDescriptor was = earlierType.findFieldByNumber(number);
            FieldDescriptor now = laterType.findFieldByNumber(number);
            if ((was == null) != (now == null) || before.getField(number).equals(after.getField(number))) {
                continue;
            }
            if (was == null || now == null || !haveEqualMessages(was, now, before, after, depth)) {
                return false;
            }
        }
        return true;
    }

    private boolean haveEqualMessages(
            FieldDescriptor was, FieldDescriptor now, UnknownFieldSet before, UnknownFieldSet after, int depth)
            throws InvalidProtocolBufferException {
        if (was.getJavaType() != FieldDescriptor.JavaType.MESSAGE
                || !FieldRecord.typeOf(was).equals(FieldRecord.typeOf(now))) {
            return false;
        }
        List<ByteString> ones = contents(was, before);
        List<ByteString> others = contents(now, after);
        if (!was.isRepeated() && ones.size() + others.size() == 1) {
            // Setting a new field creates the message around it. An empty message was set for its own sake.
            ByteString only = ones.isEmpty() ? others.get(0) : ones.get(0);
            return !only.isEmpty()
                    && areEqual(was.getMessageType(), now.getMessageType(), only, ByteString.EMPTY, depth + 1);
        }
        boolean areEqual = ones.size() == others.size();
        for (int i = 0; areEqual && i < ones.size(); i++) {
            areEqual = areEqual(was.getMessageType(), now.getMessageType(), ones.get(i), others.get(i), depth + 1);
        }
        return areEqual;
    }

    private static List<ByteString> contents(FieldDescriptor field, UnknownFieldSet message) {
        UnknownFieldSet.Field values = message.getField(field.getNumber());
        return field.getType() == FieldDescriptor.Type.GROUP
                ? values.getGroupList().stream()
                        .map(UnknownFieldSet::toByteString)
                        .toList()
                : values.getLengthDelimitedList();
    }

    private static ByteString single(UnknownFieldSet.Field field) {
        List<ByteString> values = field.getLengthDelimitedList();
        return values.isEmpty() ? ByteString.EMPTY : values.get(0);
    }
}
