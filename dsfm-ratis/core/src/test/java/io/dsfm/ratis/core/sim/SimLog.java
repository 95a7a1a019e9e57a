package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.race.UncommittedTail;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A node's log behind its snapshot: in memory whole, on disk up to {@code flushedIndex}. */
final class SimLog {

    private final ArrayList<SimEntry> entries = new ArrayList<>();
    private EntryId base;
    /** Who votes by the snapshot. */
    private SimMembers baseMembers;
    /** Of the entry that says so; 0 if there was none. */
    private long baseMembersIndex;
    /** Of the newest entry behind the snapshot that says who votes; 0 for none. */
    private long membersIndex;

    long flushedIndex;

    SimLog(EntryId base, SimMembers members) {
        this.base = base;
        this.baseMembers = members;
        flushedIndex = base.index();
    }

    EntryId base() {
        return base;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    EntryId last() {
        return entries.isEmpty() ? base : entries.get(entries.size() - 1).id();
    }

    long termAt(long index) {
        if (index == base.index()) {
            return base.term();
        }
        long at = index - base.index() - 1;
        return at >= 0 && at < entries.size() ? entries.get((int) at).id().term() : UncommittedTail.NO_TERM;
    }

    /** Whether this log has the entry, or a snapshot behind it. */
    boolean holds(EntryId id) {
        return id.index() <= base.index() || termAt(id.index()) == id.term();
    }

    SimEntry get(long index) {
        return entries.get((int) (index - base.index() - 1));
    }

    /** Returns the last checkpoint after the snapshot, committed or not. */
    Input.Checkpoint lastCheckpoint() {
        for (int i = entries.size() - 1; i >= 0; i--) {
            InputBatch batch = entries.get(i).batch();
            Input.Checkpoint found = batch == null ? null : InputBatchCodec.checkpoint(batch.bytes());
            if (found != null && found.sequence() > 0) {
                return found;
            }
        }
        return Input.Checkpoint.NONE;
    }

    void append(SimEntry entry) {
        if (entry.id().index() != last().index() + 1) {
            throw new IllegalStateException("the model has a hole: entry=" + entry.id() + ", last=" + last());
        }
        entries.add(entry);
        membersIndex = entry.members() == null ? membersIndex : entry.id().index();
    }

    /** Who votes by the newest entry that says so, committed or not. */
    SimMembers members() {
        return membersIndex == 0
                ? baseMembers
                : Objects.requireNonNull(get(membersIndex).members());
    }

    /** The index of that entry; 0 if there never was one. */
    long membersIndex() {
        return membersIndex == 0 ? baseMembersIndex : membersIndex;
    }

    /** The newest entry up to an index that says who votes; 0 if there is none behind the snapshot. */
    private long findMembers(long index) {
        for (long at = Math.min(index, last().index()); at > base.index(); at--) {
            if (get(at).members() != null) {
                return at;
            }
        }
        return 0;
    }

    /** Who votes by the snapshot. */
    SimMembers baseMembers() {
        return baseMembers;
    }

    /** The index of the entry that says so; 0 if there was none. */
    long baseMembersIndex() {
        return baseMembersIndex;
    }

    /** A snapshot of another node takes the place of all that is here. */
    void install(EntryId newBase, SimMembers members, long index) {
        rebase(newBase);
        baseMembers = members;
        baseMembersIndex = index;
    }

    /** Drops everything from {@code index} on, on disk too. */
    void truncateFrom(long index) {
        entries.subList((int) (index - base.index() - 1), entries.size()).clear();
        flushedIndex = Math.min(flushedIndex, index - 1);
        membersIndex = membersIndex < index ? membersIndex : findMembers(index);
    }

    /** Drops what a snapshot holds; everything, if the log does not go on from there. */
    void rebase(EntryId newBase) {
        long dropped = newBase.index() - base.index();
        long named = findMembers(newBase.index());
        if (named != 0) {
            baseMembers = Objects.requireNonNull(get(named).members());
            baseMembersIndex = named;
        }
        if (dropped > 0 && termAt(newBase.index()) == newBase.term()) {
            entries.subList(0, (int) dropped).clear();
        } else {
            entries.clear();
            flushedIndex = newBase.index();
        }
        base = newBase;
        flushedIndex = Math.max(flushedIndex, base.index());
        membersIndex = findMembers(last().index());
    }

    /** Whether a crash now loses an entry that an acknowledgement of {@code acknowledged} may have included. */
    boolean loses(EntryId acknowledged) {
        return flushedIndex < last().index() && get(flushedIndex + 1).id().compareTo(acknowledged) <= 0;
    }

    /** What is on disk is all that is left. */
    void crash() {
        entries.subList((int) (flushedIndex - base.index()), entries.size()).clear();
        membersIndex = findMembers(flushedIndex);
    }

    List<SimEntry> from(long index, int atMost) {
        int start = (int) (index - base.index() - 1);
        return new ArrayList<>(entries.subList(start, Math.min(entries.size(), start + atMost)));
    }
}
