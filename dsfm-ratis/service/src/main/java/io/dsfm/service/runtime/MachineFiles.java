package io.dsfm.service.runtime;

import io.dsfm.service.runtime.SnapshotFormat.Summary;
import io.dsfm.service.store.Checkpoint;
import io.dsfm.statemachine.internal.KeptFiles;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Lets a node keep the files of a machine's store. The description of the files is big endian:
 *
 * <pre>
 * description = format(1) engine catalog digest tableCount (name rowCount sizeBytes)* the engine's part
 * </pre>
 *
 * <p>Older nodes lack this interface. Only this class may name it, and only {@link #find} leads here.
 */
final class MachineFiles implements KeptFiles {

    private static final int FORMAT = 1;

    private final ServiceMachine machine;

    private MachineFiles(ServiceMachine machine) {
        this.machine = machine;
    }

    /** Returns the machine's files if {@code type} is their interface. */
    static <T> Optional<T> find(ServiceMachine machine, Class<T> type) {
        return type == KeptFiles.class ? Optional.of(type.cast(new MachineFiles(machine))) : Optional.empty();
    }

    @Override
    public Optional<View> freeze() {
        SharedState state = machine.sharedState();
        return Optional.ofNullable(machine.checkpoint()).map(checkpoint -> new Frozen(state, checkpoint));
    }

    private record Frozen(SharedState state, Checkpoint checkpoint) implements View {

        @Override
        public Path write(Path owner, OutputStream description) throws IOException {
            DataOutputStream out = new DataOutputStream(description);
            Summary summary = state.summary();
            out.writeInt(FORMAT);
            out.writeUTF(state.engine());
            out.writeInt(summary.catalog().length);
            out.write(summary.catalog());
            out.writeLong(summary.digest());
            out.writeInt(summary.rowCounts().size());
            for (Map.Entry<String, Long> table : summary.rowCounts().entrySet()) {
                out.writeUTF(table.getKey());
                out.writeLong(table.getValue());
                out.writeLong(Objects.requireNonNull(state.sizesBytes().get(table.getKey())));
            }
            return checkpoint.write(owner, out);
        }

        @Override
        public void release() {
            checkpoint.close();
        }
    }

    @Override
    public void restore(InputStream description) throws IOException {
        DataInputStream in = new DataInputStream(description);
        int format = in.readInt();
        if (format != FORMAT) {
            throw new IOException("unknown format of kept files: format=" + format + ", accepted: " + FORMAT);
        }
        String engine = in.readUTF();
        String ownEngine = machine.sharedState().engine();
        if (!engine.equals(ownEngine)) {
            throw new IOException("the files belong to another engine: engine=" + engine + ", accepted: " + ownEngine);
        }
        byte[] catalog = in.readNBytes(in.readInt());
        long digest = in.readLong();
        SortedMap<String, Long> rowCounts = new TreeMap<>();
        Map<String, Long> sizesBytes = new HashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            String table = in.readUTF();
            rowCounts.put(table, in.readLong());
            sizesBytes.put(table, in.readLong());
        }
        machine.reopen(new Summary(catalog, rowCounts, digest), sizesBytes, in);
    }
}
