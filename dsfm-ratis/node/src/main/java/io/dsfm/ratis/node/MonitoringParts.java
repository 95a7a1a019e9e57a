package io.dsfm.ratis.node;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.http.HttpSite;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.monitoring.ApplicationMetrics;
import io.dsfm.ratis.node.monitoring.CallReport;
import io.dsfm.ratis.node.monitoring.LatestResults;
import io.dsfm.ratis.node.monitoring.NodeMetrics;
import io.dsfm.ratis.node.monitoring.NodePages;
import io.dsfm.ratis.node.monitoring.Readiness;
import io.dsfm.ratis.node.monitoring.StatusReader;
import io.dsfm.ratis.node.monitoring.StopNotices;
import io.dsfm.ratis.node.monitoring.live.LivePage;
import io.dsfm.ratis.node.preflight.ExposureCheck;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.raft.server.RatisReplica;
import io.dsfm.ratis.support.memory.HeapUsage;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * What a node reports about itself, apart from its {@linkplain StatusSections status}.
 *
 * @param stopNotices whether an operator is about to stop this node
 */
record MonitoringParts(
        NodeMetrics metrics,
        ApplicationMetrics application,
        Readiness readiness,
        StopNotices stopNotices,
        CallReport calls) {

    /** With less free disk space, a node may soon fail, and so does not ask for leadership. */
    private static final long LEADER_FREE_BYTES_MIN = 256L << 20;

    /** Whether this node is in a good enough state for leadership to return to it. */
    boolean shouldLead(Path dataDirectory, HeapUsage heap) {
        File disk = dataDirectory.toFile();
        boolean isLowOnDisk = disk.getUsableSpace() < LEADER_FREE_BYTES_MIN && disk.getTotalSpace() > 0;
        boolean hasRoom = !isLowOnDisk && !heap.pressure().isAtLeast(HeapUsage.Pressure.FULL);
        return readiness.ready().isHealthy() && !stopNotices.isAnnounced(System.nanoTime()) && hasRoom;
    }

    /** Builds the HTTP port's pages: the metrics, the health checks and the live page. */
    HttpSite site(NodeConfig config, Members members, RatisReplica log, Execution execution, StatusReader status)
            throws ConfigException {
        LatestResults results = new LatestResults(execution, log.reader());
        LivePage page = new LivePage(
                () -> withCurrentMembers(config, members),
                status::glance,
                application::methodTimes,
                ExposureCheck.mayShowResults(config) ? results::read : null);
        return page.site(pages(config, members, log, execution).pages());
    }

    NodePages pages(NodeConfig config, Members members, RatisReplica log, Execution execution) {
        return new NodePages(config, members, log, execution, readiness, metrics, application);
    }

    /** The configuration, with the group's current members plus this node as its member list. */
    private static NodeConfig withCurrentMembers(NodeConfig config, Members members) {
        List<NodeConfig.Member> all = new ArrayList<>(members.list().all().toList());
        if (all.stream().noneMatch(member -> member.node().equals(config.node()))) {
            all.add(config.self());
        }
        return config.withMembers(all);
    }
}
