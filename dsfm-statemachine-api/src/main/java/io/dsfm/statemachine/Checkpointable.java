package io.dsfm.statemachine;

import java.io.IOException;
import java.nio.file.Path;

/**
 * An optional capability of a machine from an {@link OnDiskProvider}: a restart or a rollback that costs no full restore.
 *
 * <p>A node keeps a checkpoint of the machine's files as part of a local snapshot, once the inputs in it are committed. To reopen
 * it, the node puts those files into a new directory, and passes that to {@link OnDiskProvider#create(java.util.Map, Path)}. Only the
 * build that wrote a checkpoint reopens it, so the format is yours. Snapshots remain the way between variants and nodes.
 *
 * <pre>{@code
 * public void checkpoint(Path target) throws IOException {
 *     try (Checkpoint checkpoint = Checkpoint.create(rocks)) {
 *         checkpoint.createCheckpoint(target.toString());
 *     } catch (RocksDBException e) {
 *         throw new IOException(e);
 *     }
 * }
 *
 * public boolean isImmutable(Path file) {
 *     return file.toString().endsWith(".sst");
 * }
 * }</pre>
 *
 * <p>Threading: called between inputs, on the same thread as the methods of {@link StateMachine}.
 *
 * <p>Determinism: nodes take checkpoints at different inputs, so these methods must not affect outputs, digests or snapshots.
 *
 * <p>Failure: if a method throws, only that checkpoint fails. If a checkpoint does not reopen to the same digest, the node
 * restores a snapshot instead.
 */
public interface Checkpointable {
    /**
     * Saves the whole state, including whatever is only in memory, such as a running digest. The instance executes nothing
     * meanwhile. DSFM fsyncs the files afterwards.
     *
     * @param target a directory that this method must create. It is on the file system of the machine's own directory, so it can
     *     hold hard links to files that never change
     */
    void checkpoint(Path target) throws IOException;

    /**
     * Whether the store never changes this file of a checkpoint, not even after reopening it. DSFM hard-links such a file into
     * the new directory without reading it, so the store must detect damage itself. It verifies and copies all other files.
     *
     * @param file the path within the checkpoint, or within the machine's directory when DSFM estimates the space for a copy
     */
    default boolean isImmutable(Path file) {
        return false;
    }
}
