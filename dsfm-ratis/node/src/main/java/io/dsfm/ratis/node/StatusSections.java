package io.dsfm.ratis.node;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.fault.recovery.Wait;
import io.dsfm.ratis.node.group.coordination.RoomProtocol;
import io.dsfm.ratis.node.monitoring.Readiness;
import io.dsfm.ratis.node.preflight.ExposureCheck;
import io.dsfm.ratis.node.request.LogCompatibility;
import io.dsfm.ratis.node.snapshot.Retention;
import io.dsfm.ratis.node.upgrade.VersionChange;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.tls.NodeTls;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Adds a node's health, clients, data and view of its group to its status. */
record StatusSections(
        NodeConfig config,
        @Nullable NodeTls tls,
        StorageParts storage,
        Retention retention,
        GroupParts group,
        VersionChange versions,
        AccessParts access,
        MonitoringParts monitoring,
        NodePorts ports,
        LogCompatibility compatibility) {

    /** The order of the sections is that of the warnings. */
    void describe(Status.Builder status) {
        describeHealth(status);
        describeClients(status);
        describeData(status);
        describeGroup(status);
    }

    private void describeHealth(Status.Builder status) {
        Wait wait = monitoring.readiness().waiting();
        Readiness.Verdict ready = monitoring.readiness().verdict(wait);
        status.setReady(ready.isHealthy())
                .setReadyReason(ready.reason())
                .setWaitReason(wait == null ? "" : wait.reason().code())
                .setStopAnnounced(monitoring.stopNotices().isAnnounced(System.nanoTime()))
                .setGroupIdentity(group.join().groupIdText())
                .addAllAncestors(group.join().ancestors().stream()
                        .map(HexFormat.of()::toHexDigits)
                        .toList())
                .addAllWarnings(group.join().warnings())
                .addAllRejections(group.join().rejections())
                .addAllWarnings(tls == null ? List.of() : tls.warnings())
                .addAllWarnings(access.tokens().warnings())
                .addAllWarnings(group.peers().rivals.warnings())
                .addAllWarnings(group.peers().guard.warnings())
                .addAllWarnings(featureWarnings())
                .addAllWarnings(storage.disk().warnings())
                .addAllWarnings(group.peers().heaps.warnings());
        RoomProtocol.Shortage shortage = group.peers().roomNotices.shortage();
        if (shortage != null && storage.log().isLeader()) {
            status.addWarnings(shortage.describe());
        }
    }

    /** Names the nodes that are refused, and the members that only vote and store the log until they are upgraded. */
    private List<String> featureWarnings() {
        if (!group.leadership().execution().isFit()) {
            return group.changes().featureWarnings(); // its own events may be the ones that the group has rejected
        }
        Stream<String> outdated = group.members().others(config.node()).stream()
                .map(group.peers().snapshotPolls::whyNoSnapshot)
                .filter(Objects::nonNull);
        return Stream.concat(group.changes().featureWarnings().stream(), outdated)
                .distinct()
                .toList();
    }

    private void describeClients(Status.Builder status) {
        ports.ifOpen(gateway -> status.setConnections(gateway.connections())
                .setDenials(gateway.denials().count())
                .setLastDenial(gateway.denials().last()));
        status.addAllWarnings(access.methods().warnings());
        Optional.ofNullable(access.shard().warning()).ifPresent(status::addWarnings);
        if (ExposureCheck.hasPermissions(config) && !compatibility.supportsOwners()) {
            status.addWarnings(
                    "clients may use each other's ids until this node has seen every other node on a version that"
                            + " enforces ownership: upgrade the nodes that run version 0.1");
        }
    }

    private void describeData(Status.Builder status) {
        status.setSpecificationVersion(versions.version())
                .setSnapshotIndex(storage.store().latestIndex())
                .setSnapshotTrouble(storage.snapshotProblems().describe())
                .addAllSkippedInputs(group.calls().skips().status())
                .setSkipsWithKey(true);
        describeRestores(status);
        String missing = versions.missing();
        if (!missing.isEmpty()) {
            status.addWarnings(missing);
        }
    }

    private void describeRestores(Status.Builder status) {
        if (status.getSnapshotIndex() >= 0) {
            status.setSnapshotKnownToRestore(retention.isLatestKnown());
        }
        retention.knownIndex().ifPresent(status::setKnownSnapshotIndex);
        status.addAllUnrestoringVariants(
                new TreeSet<>(storage.store().restores().outcomes().failures().keySet()));
        if (retention.isHolding()) {
            status.addWarnings(
                    "snapshots do not restore, so this node keeps its whole log; do not stop it, and follow the"
                            + " runbook for DsfmSnapshotsDoNotRestore");
        }
    }

    private void describeGroup(Status.Builder status) {
        status.setGroup(config.group())
                .setNode(config.node())
                .setDsfmVersion(DsfmVersion.CURRENT)
                .setApplication(config.application())
                .setRole(storage.log().role().name())
                .setLeaderReady(storage.log().isLeaderReady())
                .setTerm(storage.log().term())
                .setLeader(group.members().leader(group.catchUp().leaderId()))
                .setVotersChanging(group.changes().areVotersChanging());
        String difference = group.members().difference(config.node());
        if (difference != null) {
            status.addWarnings(difference);
        }
        status.addAllWarnings(group.leaderReturn().warnings());
        status.addAllWarnings(monitoring.calls().warnings());
        MemberList list = group.members().list();
        list.all()
                .map(member -> MemberStatus.newBuilder()
                        .setNode(member.node())
                        .setRaftAddress(member.raftAddress().toString())
                        .setClientAddress(member.clientAddress().toString())
                        .setVotes(!list.isObserver(member.node()))
                        .setObserver(member.role() == NodeConfig.Role.OBSERVER)
                        .setAway(group.changes().isUnavailable(member.node()))
                        .setHttpAddress(Objects.toString(member.httpAddress(), "")))
                .forEach(status::addMembers);
        status.addAllFormerMembers(group.members().former());
        group.changes().adding().map(group.learners()::of).ifPresent(status::setAdding);
        for (MemberStatus.Builder member : status.getMembersBuilderList()) {
            boolean isLearner = !member.getVotes() && !member.getObserver();
            if (storage.log().isLeader() && isLearner) {
                member.setCatchUp(group.learners().of(member.getNode()));
            }
        }
    }
}
