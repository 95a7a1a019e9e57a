package io.dsfm.check.judge;

import io.dsfm.check.project.ApplicationFrames;
import io.dsfm.ratis.application.jar.Machines;
import io.dsfm.ratis.application.version.ProviderVersions;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Moves the state to a new machine now and then, through a snapshot, as a restart does. The intervals grow with the
 * sequence, so that small and large states are both restored, and a long log costs few restores.
 */
final class Restores implements Probe {

    /** The builds of each variant that takes its turn. */
    private final List<List<StateMachineProvider>> variants;

    /** Null if the trial leaves those checks out. */
    private final @Nullable RestoreContract contract;

    private int count;
    private long nextSequence;
    private long lastSequence;

    Restores(List<List<StateMachineProvider>> variants, @Nullable RestoreContract contract) {
        this.contract = contract;
        this.variants = variants;
    }

    @Override
    public void beforeEntry(Replica replica, InputBatch entry) {
        if (replica.sequence() < nextSequence) {
            return;
        }
        count++;
        List<StateMachineProvider> builds = variants.get(count % variants.size());
        try {
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            replica.writeSnapshot(snapshot);
            replica.replaceMachine(create(builds, replica.version()), replica.version());
            replica.restoreSnapshot(new ByteArrayInputStream(snapshot.toByteArray()));
            if (contract != null) {
                contract.check(replica.machine(), replica.version(), () -> create(builds, replica.version()));
            }
        } catch (Found e) {
            throw e;
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new Found(ApplicationFrames.describe(e), e);
        }
        lastSequence = replica.sequence();
        nextSequence = lastSequence + 1 + lastSequence / 2;
    }

    private static StateMachine create(List<StateMachineProvider> builds, int version) {
        return new ProviderVersions(builds).create(version);
    }

    /** Returns the sequence of the last restore that succeeded. */
    long lastSequence() {
        return lastSequence;
    }

    /** Copies every state in a range of sequences into each variant, to find the first that does not survive a snapshot. */
    record Copies(List<List<StateMachineProvider>> variants, long fromSequence, long throughSequence) implements Probe {

        @Override
        public void onState(Replica replica) {
            if (replica.sequence() >= fromSequence && replica.sequence() <= throughSequence) {
                variants.forEach(builds -> copy(replica.machine(), create(builds, replica.version())));
            }
        }

        private static void copy(StateMachine original, StateMachine copy) {
            boolean isEqual;
            try {
                ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
                original.writeSnapshot(snapshot);
                InputStream in = new ByteArrayInputStream(snapshot.toByteArray());
                copy.restoreSnapshot(in);
                if (in.read() >= 0) {
                    throw new IOException("restoreSnapshot did not read the whole snapshot");
                }
                isEqual = copy.digest() == original.digest();
            } catch (IOException | RuntimeException | AssertionError e) {
                throw new Found(ApplicationFrames.describe(e), e);
            } finally {
                Machines.close(copy);
            }
            if (!isEqual) {
                throw new Found("the state after this call has another digest once it is restored");
            }
        }
    }
}
