package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.instance.feed.ModelLog;
import io.dsfm.ratis.stored.directory.EarlierVotes;
import io.dsfm.ratis.support.thread.Wake;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** An instance whose thread never starts, so that a test can play its calls and its clock. */
public final class IdleInstance {

    private final ModelLog log = new ModelLog();
    final EntryFeed feed = new EntryFeed(2, log);
    private final Replica replica = new Replica(new Machine(), 1 << 10);
    private final Instance instance;

    /** {@code callTimeLimit} is zero for a low-level state machine. */
    public IdleInstance(Path directory, String variant, Duration callTimeLimit) throws Exception {
        ReplicaStore store = new ReplicaStore() {
            @Override
            public Replica create() {
                return replica;
            }

            @Override
            public Replica restore(long index) {
                return replica;
            }
        };
        instance = new Instance(
                0,
                new Provider(variant, callTimeLimit),
                InstanceProfile.of(variant),
                store,
                CompletableFuture.completedFuture(store.create()),
                feed,
                EarlierVotes.read(directory),
                LastCalls.open(directory, 1),
                new Wake(),
                (what, cause) -> {
                    throw new AssertionError(what, cause);
                });
        instance.calls().attach(replica, null);
    }

    /** Makes this request the replica's latest input, in an entry of its own. The indexes must count up from 1. */
    void execute(long index, byte[] request) {
        Input open = new Input.OpenSession(1, 1);
        Input submit =
                new Input.Submit(1, 1, index, 0, false, 0, request.length, ReleaseLevel.LOCAL, Owner.NONE, null, "");
        InputBatch entry = InputBatch.of(1, index, 0, index == 1 ? List.of(open, submit) : List.of(submit), request);
        if (log.entries.putIfAbsent(index, entry) == null) {
            replica.execute(entry, outcome -> {});
        }
    }

    public Instance instance() {
        return instance;
    }

    private record Provider(String variant, Duration callTimeLimit) implements StateMachineProvider {
        @Override
        public String application() {
            return "idle";
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public StateMachine create() {
            return new Machine();
        }
    }

    private static final class Machine implements StateMachine {
        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            outputs.reply(new byte[0]);
        }

        @Override
        public byte[] query(ByteBuffer query) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void writeSnapshot(OutputStream out) {}

        @Override
        public void restoreSnapshot(InputStream in) {}

        @Override
        public long digest() {
            return 0;
        }
    }
}
