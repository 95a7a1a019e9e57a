package io.dsfm.ratis.core.base.log;

import io.dsfm.ratis.core.base.machine.MachineCall;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The inputs and timers that the group has decided not to execute. Such a {@linkplain Input.Decision decision} follows its
 * call in the log, and 1.0 took it outside the log. So every reader of the log {@linkplain #apply adds} the skips to the
 * entries that it reads.
 *
 * <p>A {@linkplain SkipKind#LIFT_OUTPUT_LIMIT lifted limit} travels the same way. Its call does not count as skipped, and may
 * still be skipped later.
 *
 * <p>Threading: immutable.
 */
public final class Skips {

    public static final Skips NONE = new Skips(List.of());

    private static final Pattern LINE =
            Pattern.compile("([a-z-]+) term=(\\d{1,18}) index=(\\d{1,18}) position=(\\d{1,18}) sequence=(\\d{1,18})");

    /**
     * One call. A term, an index and a position identify it in every log, whereas a truncation may give its sequence to another.
     *
     * <p>A later decision about an earlier call can move the positions. The skip then applies to the call that has this position
     * in this entry, if there is one.
     */
    public record Skip(long term, long index, long position, long sequence, SkipKind kind) {

        public static Skip of(MachineCall call, SkipKind kind) {
            return new Skip(call.term(), call.index(), call.position(), call.sequence(), kind);
        }

        public Skip as(SkipKind other) {
            return new Skip(term, index, position, sequence, other);
        }

        public boolean isOf(MachineCall call) {
            return call.isSkippable() && equals(of(call, kind));
        }

        @Override
        public String toString() {
            return kind.word + " term=" + term + " index=" + index + " position=" + position + " sequence=" + sequence;
        }
    }

    private record Id(long term, long index, long position) {}

    private final List<Skip> all;
    private final Map<Id, Skip> byId = new LinkedHashMap<>();
    private final Set<Id> lifted = new HashSet<>();
    // Skips are kept for ever. These two bounds spare new entries a search.
    private final long lastIndex;
    private final long lastPosition;

    public Skips(List<Skip> all) {
        this.all = List.copyOf(all);
        for (Skip skip : all) {
            Id id = new Id(skip.term, skip.index, skip.position);
            if (skip.kind == SkipKind.LIFT_OUTPUT_LIMIT) {
                lifted.add(id);
            } else {
                byId.put(id, skip);
            }
        }
        lastIndex = all.stream().mapToLong(Skip::index).max().orElse(0);
        lastPosition = all.stream().mapToLong(Skip::position).max().orElse(0);
    }

    /** Reads the text that {@link #toString} writes, or throws {@link IllegalArgumentException}. */
    public static Skips parse(String text) {
        return new Skips(text.lines().map(Skips::parseLine).toList());
    }

    private static Skip parseLine(String line) {
        Matcher fields = LINE.matcher(line);
        if (!fields.matches()) {
            throw new IllegalArgumentException("a malformed line: '" + line + "'");
        }
        return new Skip(
                Long.parseLong(fields.group(2)),
                Long.parseLong(fields.group(3)),
                Long.parseLong(fields.group(4)),
                Long.parseLong(fields.group(5)),
                parseKind(fields.group(1)));
    }

    private static SkipKind parseKind(String word) {
        return Arrays.stream(SkipKind.values())
                .filter(kind -> kind.word.equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("an unknown kind of skip: '" + word + "'"));
    }

    /** Returns the skips, oldest first. */
    public List<Skip> all() {
        return all;
    }

    /** Returns the highest position that is skipped, or 0. */
    public long lastPosition() {
        return lastPosition;
    }

    /** Returns null unless the call is skipped. */
    public @Nullable SkipKind kindOf(long term, long index, long position) {
        Skip known = byId.get(new Id(term, index, position));
        return known == null ? null : known.kind;
    }

    /** Whether the output limit was lifted for any call. */
    public boolean hasLifted() {
        return !lifted.isEmpty();
    }

    /** Whether the call of {@code skip} is skipped in any way, or already has the lifted limit that {@code skip} asks for. */
    public boolean covers(Skip skip) {
        Id id = new Id(skip.term, skip.index, skip.position);
        return byId.containsKey(id) || (skip.kind == SkipKind.LIFT_OUTPUT_LIMIT && lifted.contains(id));
    }

    /** Adds a skip, unless its call has one. */
    public Skips with(Skip added) {
        if (covers(added)) {
            return this;
        }
        List<Skip> next = new ArrayList<>(all);
        next.add(added);
        return new Skips(next);
    }

    public Skips withAll(Skips others) {
        Skips merged = this;
        for (Skip skip : others.all) {
            merged = merged.with(skip);
        }
        return merged;
    }

    /** Returns the entry with an {@link Input.Skip} for each of its skips. */
    public InputBatch apply(InputBatch batch) {
        byte[] bytes = apply(batch.term(), batch.index(), batch.bytes());
        return bytes == batch.bytes() ? batch : InputBatchCodec.decode(batch.term(), batch.index(), bytes);
    }

    /** Like {@link #apply(InputBatch)}, for the bytes of an entry. */
    public byte[] apply(long term, long index, byte[] entry) {
        byte[] bytes = entry;
        for (int i = 0; i < all.size() && index <= lastIndex; i++) {
            Skip skip = all.get(i);
            if (skip.term == term && skip.index == index) {
                bytes = InputBatchCodec.prepend(new Input.Skip(skip.position, skip.kind), bytes);
            }
        }
        return bytes;
    }

    @Override
    public String toString() {
        return all.stream().map(skip -> skip + "\n").collect(Collectors.joining());
    }
}
