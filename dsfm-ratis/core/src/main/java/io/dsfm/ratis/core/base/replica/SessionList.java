package io.dsfm.ratis.core.base.replica;

import org.jspecify.annotations.Nullable;

/**
 * An intrusive doubly linked list of sessions in order of last activity. Each session is in exactly one list.
 *
 * <p>Threading: one thread.
 */
final class SessionList {

    private @Nullable Session oldest;
    private @Nullable Session newest;
    /** No session up to this one is resumable. It is never the newest, because that one can change without moving. */
    private @Nullable Session passed;

    private int size;

    @Nullable
    Session oldest() {
        return oldest;
    }

    /** Returns the oldest session that is {@linkplain Session#isResumable resumable}, in amortized constant time. */
    @Nullable
    Session oldestResumable() {
        Session session = passed == null ? oldest : passed.later;
        while (session != null && !session.isResumable()) {
            if (session.later != null) {
                passed = session;
            }
            session = session.later;
        }
        return session;
    }

    int size() {
        return size;
    }

    void clear() {
        oldest = null;
        newest = null;
        passed = null;
        size = 0;
    }

    /** Appends an unlinked session. */
    void append(Session session) {
        putAfter(newest, session);
    }

    /** Moves a session from its current list to the end of this one. */
    void moveToNewest(Session session) {
        if (session != newest) {
            session.list.remove(session);
            append(session);
        }
    }

    /** Inserts an unlinked session after {@code before}, or at the head if that is null. */
    void putAfter(@Nullable Session before, Session session) {
        Session after = before == null ? oldest : before.later;
        session.list = this;
        session.earlier = before;
        session.later = after;
        if (before == null) {
            oldest = session;
        } else {
            before.later = session;
        }
        if (after == null) {
            newest = session;
        } else {
            after.earlier = session;
            passed = null; // only a rollback inserts
        }
        size++;
    }

    void remove(Session session) {
        if (session.earlier == null) {
            oldest = session.later;
        } else {
            session.earlier.later = session.later;
        }
        if (session.later == null) {
            newest = session.earlier;
        } else {
            session.later.earlier = session.earlier;
        }
        if (passed == session) {
            passed = session.earlier;
        }
        if (passed != null && passed == newest) {
            passed = passed.earlier;
        }
        size--;
    }
}
