package io.dsfm.ratis.node.status;

import io.dsfm.ratis.node.health.Readiness;
import io.dsfm.ratis.node.join.JoinCoordinator;
import io.dsfm.ratis.node.join.Rivals;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.tls.NodeTls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reports a node's readiness, its group id and the related warnings. */
public record HealthStatus(
        Readiness readiness,
        StopNotices stopNotices,
        JoinCoordinator join,
        @Nullable NodeTls tls,
        Rivals rivals) {

    public void describe(Status.Builder status) {
        Readiness.Verdict ready = readiness.ready();
        status.setReady(ready.isHealthy())
                .setReadyReason(ready.reason())
                .setStopAnnounced(stopNotices.isAnnounced(System.nanoTime()))
                .setGroupIdentity(join.groupIdText())
                .addAllWarnings(join.warnings())
                .addAllWarnings(tls == null ? List.of() : tls.warnings())
                .addAllWarnings(rivals.warnings());
    }
}
