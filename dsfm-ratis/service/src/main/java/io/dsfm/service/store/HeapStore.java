package io.dsfm.service.store;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Keeps each table in a copy-on-write B+tree on the heap. A view holds the roots, and shares all unchanged nodes. */
public final class HeapStore implements Store {

    private final Generations generations = new Generations();
    private final Trees trees = new Trees(new HashMap<>());

    @Override
    public byte @Nullable [] get(String table, byte[] key) {
        return trees.get(table, key);
    }

    @Override
    public List<byte[]> scan(String table, byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax) {
        return trees.scan(table, from, end, isDescending, rowsMax);
    }

    @Override
    public byte @Nullable [] put(String table, byte[] key, byte @Nullable [] value) {
        Map<String, Node> roots = trees.roots();
        Node oldRoot = roots.get(table);
        Node root = oldRoot == null ? new Leaf(generations.current()) : oldRoot.writable(generations);
        byte[] previous = root.put(key, value, true, generations);
        if (root.isOverfull()) {
            root = new Branch(root, root.split(root.endsWith(key), generations.current()), generations.current());
        } else if (root instanceof Branch branch) {
            root = branch.collapsed();
        }
        if (root != oldRoot) {
            roots.put(table, root);
        }
        return previous;
    }

    @Override
    public View freeze() {
        return new Frozen(new Trees(new HashMap<>(trees.roots())), generations);
    }

    @Override
    public void close() {
        trees.close();
    }

    /** The root of each table. */
    private static final class Trees implements View {

        private @Nullable Map<String, Node> roots;

        Trees(Map<String, Node> roots) {
            this.roots = roots;
        }

        Map<String, Node> roots() {
            Map<String, Node> open = roots;
            if (open == null) {
                throw new IllegalStateException("the store or view is closed");
            }
            return open;
        }

        @Override
        public byte @Nullable [] get(String table, byte[] key) {
            Node root = roots().get(table);
            return root == null ? null : root.get(key);
        }

        @Override
        public List<byte[]> scan(String table, byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax) {
            Page page = new Page(rowsMax);
            Node root = roots().get(table);
            if (root != null) {
                root.scan(from, end, isDescending, page);
            }
            return page.rows();
        }

        @Override
        public void close() {
            roots = null;
        }
    }

    /** Synchronized, because closing the view lets the store modify nodes that another thread may still be reading. */
    private static final class Frozen implements View {

        private final Trees trees;
        private final Generations generations;
        private final long generation;

        Frozen(Trees trees, Generations generations) {
            this.trees = trees;
            this.generations = generations;
            this.generation = generations.freeze();
        }

        @Override
        public synchronized byte @Nullable [] get(String table, byte[] key) {
            return trees.get(table, key);
        }

        @Override
        public synchronized List<byte[]> scan(
                String table, byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax) {
            return trees.scan(table, from, end, isDescending, rowsMax);
        }

        @Override
        public synchronized void close() {
            trees.close();
            generations.thaw(generation);
        }
    }
}
