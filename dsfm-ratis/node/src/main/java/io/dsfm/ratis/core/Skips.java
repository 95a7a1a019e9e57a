package io.dsfm.ratis.core;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The inputs and timers that an operator has told a node to skip. The log cannot say so, because a stuck group may have
 * no leader. Instead, every reader of the log {@linkplain #apply adds} the skips to the entries that it reads.
 *
 * <p>A skip has two phases. A node first <i>holds</i> the input: it promises never to accept an outcome for it. Once all
 * voters hold it, the skip becomes <i>final</i>.
 *
 * <p>Threading: immutable.
 */
public record Skips(List<Skip> all) {

    public static final Skips NONE = new Skips(List.of());

    private static final Pattern LINE =
            Pattern.compile("(skip|hold) term=(\\d{1,18}) index=(\\d{1,18}) position=(\\d{1,18}) sequence=(\\d{1,18})");

    /**
     * One input. A term and a position identify it in every log, whereas a truncation may give its sequence to another.
     *
     * @param sequence the sequence that it would have had, which passes to the next input
     */
    public record Skip(long term, long index, long position, long sequence, boolean isFinal) {

        @Override
        public String toString() {
            return (isFinal ? "skip" : "hold") + " term=" + term + " index=" + index + " position=" + position
                    + " sequence=" + sequence;
        }
    }

    public Skips {
        all = List.copyOf(all);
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
                fields.group(1).equals("skip"));
    }

    public @Nullable Skip find(long term, long position) {
        return all.stream()
                .filter(skip -> skip.term == term && skip.position == position)
                .findFirst()
                .orElse(null);
    }

    public boolean isFinal(long term, long position) {
        Skip known = find(term, position);
        return known != null && known.isFinal;
    }

    /** Adds a skip, or makes a hold final. */
    public Skips with(Skip added) {
        if (isFinal(added.term, added.position)) {
            return this;
        }
        List<Skip> next = new ArrayList<>(withoutHold(added).all);
        next.add(added);
        return new Skips(next);
    }

    /** Removes the hold on an input. A final skip stays. */
    public Skips withoutHold(Skip input) {
        return new Skips(all.stream()
                .filter(skip -> skip.isFinal || skip.term != input.term || skip.position != input.position)
                .toList());
    }

    /** Returns the first position of a run whose outcome must not become a result, or 0. */
    public long firstForbidden(OutcomeRun run) {
        long first = 0;
        for (int i = 0; i < all.size(); i++) {
            Skip skip = all.get(i);
            boolean isInRun = skip.term == run.term()
                    && skip.position >= run.firstPosition()
                    && skip.position <= run.lastPosition();
            if (isInRun && run.kind() != OutcomeKind.SKIPPED && (first == 0 || skip.position < first)) {
                first = skip.position;
            }
        }
        return first;
    }

    /** Returns the entry with an {@link Input.Skip} for each of its final skips. */
    public InputBatch apply(InputBatch batch) {
        byte[] bytes = apply(batch.term(), batch.index(), batch.bytes());
        return bytes == batch.bytes() ? batch : InputBatchCodec.decode(batch.term(), batch.index(), bytes);
    }

    /** Like {@link #apply(InputBatch)}, for the bytes of an entry. */
    public byte[] apply(long term, long index, byte[] entry) {
        byte[] bytes = entry;
        for (int i = 0; i < all.size(); i++) {
            Skip skip = all.get(i);
            if (skip.isFinal && skip.term == term && skip.index == index) {
                bytes = InputBatchCodec.prepend(new Input.Skip(skip.position), bytes);
            }
        }
        return bytes;
    }

    @Override
    public String toString() {
        return all.stream().map(skip -> skip + "\n").collect(Collectors.joining());
    }
}
