package io.dsfm.ratis.stored.restore;

import io.dsfm.ratis.application.jar.JarMachine;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.Eras;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.StoredVote;
import io.dsfm.ratis.stored.directory.RestoredTerm;
import java.io.IOException;
import java.time.Instant;
import org.slf4j.LoggerFactory;

/** Moves a stopped node into the next {@linkplain Eras era}. Raft carries the higher term to the other nodes. */
public final class LostHistory {

    private LostHistory() {}

    public static void mark(NodeConfig config, long lastLogTerm) throws IOException {
        RaftDirectory group = RaftDirectory.of(config.dataDirectory(), config.group());
        RestoredTerm.forget(group);
        var segments = group.segments();
        long term = StoredVote.isEmptied(segments)
                ? lastLogTerm
                : Math.max(lastLogTerm, StoredVote.read(segments).term());
        new StoredVote(Eras.nextTerm(term, Instant.now().getEpochSecond()), StoredVote.NO_VOTE).write(segments);
    }

    static void onRestored(NodeConfig config, Replica replica) throws IOException {
        mark(config, replica.lastTerm());
        RestoredTerm.record(RaftDirectory.of(config.dataDirectory(), config.group()));
        if (!JarMachine.handlesLostHistory(replica.machine())) {
            LoggerFactory.getLogger(LostHistory.class)
                    .warn(
                            "IDS MAY REPEAT: the state machine does not implement onHistoryLost. If it hands out ids, raise its counters above those of the lost inputs before clients connect: application={}",
                            config.application());
        }
    }
}
