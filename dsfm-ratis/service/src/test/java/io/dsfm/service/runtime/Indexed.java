package io.dsfm.service.runtime;

import io.dsfm.service.Context;
import io.dsfm.service.Index;
import io.dsfm.service.Keys;
import io.dsfm.service.Migration;
import io.dsfm.service.MigrationContext;
import io.dsfm.service.OnTimer;
import io.dsfm.service.Pair;
import io.dsfm.service.Scan;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.service.runtime.probe.Alarm;
import io.dsfm.service.runtime.probe.Note;
import io.dsfm.service.runtime.probe.ProbeProto;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Versions of a service that indexes texts by their first letter and length. A command is "ID=TEXT", or "ID=" to delete. */
public abstract class Indexed {

    static final List<Class<?>> VERSIONS = List.of(None.class, First.class, Same.class, Changed.class, Narrowed.class);

    final Table<Pair<Integer, String>, Note> notes;
    private final @Nullable Index<Pair<String, Integer>, Pair<Integer, String>, Note> index;

    Indexed(State state, int version) {
        notes = state.table("notes", Keys.tuple(Keys.INT, Keys.STRING), Note.getDefaultInstance());
        index = version == 1
                ? null
                : notes.index("by-letter", Keys.tuple(Keys.STRING, Keys.INT), row -> switch (row.getText()) {
                    case "throws" -> throw new ArithmeticException();
                    case "reads" -> Pair.of("r", (int) notes.size());
                    case "huge" -> Pair.of("h".repeat(Table.KEY_BYTES_MAX), 0);
                    default -> keyOf(version, row.getText());
                });
    }

    static @Nullable Pair<String, Integer> keyOf(int version, String text) {
        if (text.startsWith("-") || (version == 5 && text.startsWith("z"))) {
            return null;
        }
        return Pair.of(version == 4 && text.startsWith("z") ? "a" : text.substring(0, 1), text.length());
    }

    public Note run(Note request, Context context) {
        String[] parts = request.getText().split("=", -1);
        if (parts.length != 2 || !parts[0].matches("[0-9]{1,6}")) {
            context.schedule(Duration.ZERO, Alarm.getDefaultInstance());
        } else if (parts[1].isEmpty()) {
            notes.delete(Pair.of(Integer.parseInt(parts[0]), ""));
        } else {
            notes.put(Pair.of(Integer.parseInt(parts[0]), ""), Probe.note(parts[1]));
        }
        return Probe.note("");
    }

    public Note read(Note request) {
        var by = Objects.requireNonNull(index);
        return switch (request.getText()) {
            case "complete" -> Probe.note(Boolean.toString(by.isComplete()));
            case "find" -> ids(by.find(Pair.of("b", 1)));
            case "page" -> ids(by.find(Pair.of("b", 1), Pair.of(2, "")));
            case "prefix" -> ids(by.scan(Pair.prefix("b")).reversed().limit(2));
            case "range" -> ids(by.scan(Pair.of("a", 1), Pair.of("b", 2)));
            case "from" -> ids(by.scanFrom(Pair.of("b", 2)));
            default -> ids(by.scan());
        };
    }

    @OnTimer
    public void deleteIndexedRows(Alarm alarm) {
        Objects.requireNonNull(index).scan().forEach(row -> notes.delete(row.key()));
    }

    private static Note ids(Scan<Pair<Integer, String>, Note> scan) {
        return Probe.note(scan.stream().map(row -> row.key().first()).toList().toString());
    }

    @Service(application = "indexed", proto = ProbeProto.class, name = "Probe", version = 1)
    static final class None extends Indexed {
        None(State state) {
            super(state, 1);
        }
    }

    @Service(application = "indexed", proto = ProbeProto.class, name = "Probe", version = 2)
    static final class First extends Indexed {
        First(State state) {
            super(state, 2);
        }
    }

    @Service(application = "indexed", proto = ProbeProto.class, name = "Probe", version = 3)
    static final class Same extends Indexed {
        Same(State state) {
            super(state, 3);
        }
    }

    @Service(application = "indexed", proto = ProbeProto.class, name = "Probe", version = 4)
    static final class Changed extends Indexed {
        Changed(State state) {
            super(state, 4);
        }
    }

    @Service(application = "indexed", proto = ProbeProto.class, name = "Probe", version = 5)
    static final class Narrowed extends Indexed {
        Narrowed(State state) {
            super(state, 5);
        }
    }

    @Service(application = "indexed", proto = ProbeProto.class, name = "Probe", version = 6)
    static final class Migrating extends Indexed {
        Migrating(State state) {
            super(state, 6);
        }

        @Migration
        public void migrate(int fromVersion, MigrationContext context) {
            context.drop("notes");
            notes.put(Pair.of(7, ""), Probe.note("m"));
        }
    }

    @Service(application = "indexed", proto = ProbeProto.class, name = "Probe", version = 7)
    static final class Clashing extends Indexed {
        Clashing(State state) {
            super(state, 1);
            state.table("by-letter", Keys.LONG, Note.getDefaultInstance());
        }
    }

    @Service(application = "indexed", proto = ProbeProto.class, name = "Probe", version = 2)
    static final class Edited extends Indexed {
        Edited(State state) {
            super(state, 4);
        }
    }
}
