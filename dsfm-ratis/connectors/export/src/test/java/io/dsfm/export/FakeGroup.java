package io.dsfm.export;

import io.dsfm.ratis.client.StreamEndedException.Reason;
import io.dsfm.ratis.stream.StreamResult;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A group of three nodes with a manual clock. Results are numbered from 1, and n1 leads. */
final class FakeGroup {

    static final String ID = "00000000000000aa";
    static final List<String> MEMBERS = List.of("n1", "n2", "n3");

    final List<String> up = new ArrayList<>(MEMBERS);
    String id = ID;
    long newest;
    long oldest = 1;
    /** Distinguishes the digests of two histories. */
    long history;

    int version = 1;
    long millis;
    /** Replaces the nodes' real answers. */
    @Nullable
    GroupView staleView;

    GroupView view() {
        return staleView != null
                ? staleView
                : new GroupView(up.stream().map(name -> node(name, newest)).toList());
    }

    NodeView node(String name, long sequence) {
        return new NodeView(
                name,
                "g",
                id,
                "app",
                version,
                "n1",
                name.equals("n1"),
                false,
                sequence,
                sequence,
                sequence,
                true,
                MEMBERS,
                MEMBERS);
    }

    /** One exporter's connection. */
    final class Link implements Feed {

        boolean isCut;
        boolean isTooSlow;
        /** The nodes report their status, but send no results. */
        boolean isSilent;

        private @Nullable Position start;
        private String pinned = "";
        private long next;

        @Override
        public GroupView view() {
            return isCut ? new GroupView(List.of()) : FakeGroup.this.view();
        }

        @Override
        public void refreshView() {}

        @Override
        public String lastFailure() {
            return "connection refused";
        }

        @Override
        public void subscribe(@Nullable Position position) {
            start = position;
            pinned = position == null ? id : position.groupId();
            next = position == null ? 1 : position.sequence() + 1;
            isTooSlow = false;
        }

        @Override
        public @Nullable StreamResult take(long timeoutMillis) throws Ended {
            boolean isServed = !isCut && !isSilent && !up.isEmpty() && pinned.equals(id);
            if (isTooSlow) {
                throw new Ended(Reason.TOO_SLOW, oldest, false, "too slow");
            }
            if (isServed && next < oldest) {
                throw new Ended(Reason.TOO_OLD, oldest, false, "too old");
            }
            if (isServed
                    && start != null
                    && start.sequence() <= newest
                    && start.chainDigest() != start.sequence() + history) {
                throw new Ended(Reason.CONTRADICTED, oldest, false, "another digest");
            }
            if (!isServed || next > newest) {
                millis += timeoutMillis;
                return null;
            }
            long sequence = next++;
            return new StreamResult(
                    sequence,
                    sequence,
                    millis * 1_000_000,
                    1,
                    sequence,
                    sequence + history,
                    new byte[0],
                    List.of(),
                    new byte[10]);
        }

        @Override
        public String groupId() {
            return pinned;
        }

        @Override
        public void unsubscribe() {}

        @Override
        public void sleep(long duration) {
            millis += duration;
        }

        @Override
        public long millis() {
            return millis;
        }

        @Override
        public long epochMillis() {
            return millis;
        }
    }
}
