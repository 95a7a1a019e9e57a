package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.Migration;
import io.dsfm.service.MigrationContext;
import io.dsfm.service.OnTimer;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.service.runtime.probe.Alarm;
import io.dsfm.service.runtime.probe.Note;
import io.dsfm.service.runtime.probe.ProbeProto;
import java.time.Duration;
import java.util.stream.Collectors;

/**
 * Versions of one service. {@code Run} takes "KEY FIELD VALUE" or "timer", and {@code Read} lists all rows. The row type is
 * dynamic, since two generated versions of one message cannot share a build.
 */
final class Versions {

    private Versions() {}

    /** Returns a row type with these string fields. */
    static Message row(String... fields) {
        DescriptorProto.Builder message = DescriptorProto.newBuilder().setName("Item");
        for (String field : fields) {
            message.addField(FieldDescriptorProto.newBuilder()
                    .setName(field)
                    .setNumber(message.getFieldCount() + 1)
                    .setType(FieldDescriptorProto.Type.TYPE_STRING));
        }
        FileDescriptorProto file = FileDescriptorProto.newBuilder()
                .setName("item.proto")
                .setSyntax("proto3")
                .addMessageType(message)
                .build();
        try {
            return DynamicMessage.getDefaultInstance(FileDescriptor.buildFrom(file, new FileDescriptor[0])
                    .getMessageTypes()
                    .get(0));
        } catch (DescriptorValidationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static final Message NAME = row("name");
    private static final Message NAME_AND_COLOR = row("name", "color");
    private static final Message COLOR = row("color");

    abstract static class Base<K> {
        final Table<K, Message> items;
        private final Message prototype;

        Base(State state, String table, Keys<K> keys, Message prototype) {
            this.items = state.table(table, keys, prototype);
            this.prototype = prototype;
        }

        abstract K key(String text);

        public Note run(Note request, Context context) {
            if (request.getText().equals("timer")) {
                return note("timer " + context.schedule(Duration.ZERO, Probe.alarm("due")));
            }
            String[] words = request.getText().split(" ", -1);
            Message row = items.get(key(words[0]));
            items.put(
                    key(words[0]),
                    (row == null ? prototype : row)
                            .toBuilder()
                                    .setField(prototype.getDescriptorForType().findFieldByName(words[1]), words[2])
                                    .build());
            return note("id " + context.nextId());
        }

        public Note read(Note request) {
            return note(items.scan().stream()
                    .map(row -> row.key() + "=" + row.value().getAllFields().values())
                    .collect(Collectors.joining(" ")));
        }
    }

    abstract static class ByNumber extends Base<Long> {
        ByNumber(State state, String table, Message prototype) {
            super(state, table, Keys.LONG, prototype);
        }

        @Override
        Long key(String text) {
            return Long.valueOf(text);
        }
    }

    abstract static class ByText extends Base<String> {
        ByText(State state, String table) {
            super(state, table, Keys.STRING, NAME);
        }

        @Override
        String key(String text) {
            return text;
        }
    }

    @Service(application = "items", proto = ProbeProto.class, name = "Probe", version = 1)
    static final class First extends ByNumber {
        First(State state) {
            super(state, "items", NAME);
        }

        @OnTimer
        public void ring(Alarm alarm) {
            items.delete(1L);
        }
    }

    /** Adds a field and a table. */
    @Service(application = "items", proto = ProbeProto.class, name = "Probe", version = 2)
    static final class WithColor extends ByNumber {
        private final Table<String, Alarm> rung;

        WithColor(State state) {
            super(state, "items", NAME_AND_COLOR);
            rung = state.table("rung", Keys.STRING, Alarm.getDefaultInstance());
        }

        @OnTimer
        public void ring(Alarm alarm, Context context) {
            rung.put(alarm.getText(), alarm);
            context.emit(alarm);
        }
    }

    @Service(application = "items", proto = ProbeProto.class, name = "Probe", version = 2)
    static final class WithoutTimers extends ByNumber {
        WithoutTimers(State state) {
            super(state, "items", NAME);
        }
    }

    @Service(application = "items", proto = ProbeProto.class, name = "Probe", version = 2)
    static final class ReusedNumber extends ByNumber {
        ReusedNumber(State state) {
            super(state, "items", COLOR);
        }
    }

    @Service(application = "items", proto = ProbeProto.class, name = "Probe", version = 3)
    static final class OtherKeys extends ByText {
        OtherKeys(State state) {
            super(state, "items");
        }
    }

    /** Moves the rows to a table with another key type, and fails at a row named "poison". */
    @Service(application = "items", proto = ProbeProto.class, name = "Probe", version = 2)
    static final class Migrating extends ByText {
        Migrating(State state) {
            super(state, "items-by-code");
        }

        @Migration
        public void migrate(int fromVersion, MigrationContext context) {
            for (var row : context.table("items", Keys.LONG, NAME).scan()) {
                items.put("v" + fromVersion + "-" + context.nextId(), row.value());
                if (row.value().getAllFields().containsValue("poison")) {
                    throw new IllegalStateException("cannot convert item " + row.key());
                }
            }
            context.drop("items");
        }
    }

    @Service(application = "items", proto = ProbeProto.class, name = "Probe", version = 2)
    static final class Misreading extends ByText {
        Misreading(State state) {
            super(state, "items-by-code");
        }

        @Migration
        public void migrate(int fromVersion, MigrationContext context) {
            context.table("items", Keys.INT, NAME);
        }
    }
}
