package io.dsfm.ratis.node.monitoring;

import com.google.protobuf.CodedInputStream;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.internal.MachineInternals;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The sizes of a replica's state between two entries. Reading them touches no row.
 *
 * @param tables empty unless the machine is a service whose library reports them
 */
record StateSizes(int pendingTimers, List<Table> tables) {

    /** The operation of {@link MachineInternals#readTables} that lists the sizes, and a view's id that it ignores. */
    private static final byte[] REQUEST = {16, 0};

    /** A table or an index. Its size is negative if unknown. */
    record Table(String name, long rows, long sizeBytes) {}

    /** Reads a replica, on its thread. Only a service is asked for tables, since other hosts do not know the request. */
    static StateSizes of(Replica replica, boolean isService) throws IOException {
        return new StateSizes(replica.timerCount(), isService ? tables(replica.machine()) : List.of());
    }

    private static List<Table> tables(StateMachine machine) throws IOException {
        byte[] response;
        try {
            response = MachineInternals.of(machine)
                    .readTables(ByteBuffer.wrap(REQUEST).asReadOnlyBuffer());
        } catch (RuntimeException e) {
            return List.of(); // an older service library refuses the request; a lost host is noticed elsewhere
        }
        List<Table> tables = new ArrayList<>();
        CodedInputStream in = CodedInputStream.newInstance(response);
        while (!in.isAtEnd()) {
            tables.add(new Table(in.readString(), in.readInt64(), in.readInt64()));
        }
        return tables;
    }
}
