package io.dsfm.ratis.node;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.monitoring.Readiness;
import io.dsfm.ratis.node.preflight.ExposureCheck;
import io.dsfm.ratis.node.request.LogCompatibility;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.tls.NodeTls;
import java.util.List;
import java.util.Objects;

/** Adds a node's health, clients, data and view of its group to its status. */
record StatusSections(NodeParts parts, LogCompatibility compatibility) {

    /** The order of the sections is that of the warnings. */
    void describe(Status.Builder status) {
        health(status);
        clients(status);
        data(status);
        group(status);
    }

    private void health(Status.Builder status) {
        NodeTls tls = parts.surroundings.tls();
        Readiness.Verdict ready = parts.readiness.ready();
        status.setReady(ready.isHealthy())
                .setReadyReason(ready.reason())
                .setStopAnnounced(parts.stopNotices.isAnnounced(System.nanoTime()))
                .setGroupIdentity(parts.join.groupIdText())
                .addAllWarnings(parts.join.warnings())
                .addAllWarnings(tls == null ? List.of() : tls.warnings())
                .addAllWarnings(parts.tokens.warnings())
                .addAllWarnings(parts.peers.rivals.warnings())
                .addAllWarnings(parts.peers.changes.featureWarnings());
    }

    private void clients(Status.Builder status) {
        parts.ports.ifOpen(gateway -> status.setConnections(gateway.connections())
                .setDenials(gateway.denials().count())
                .setLastDenial(gateway.denials().last()));
        status.addAllWarnings(parts.methods.warnings());
        if (ExposureCheck.hasPermissions(parts.config) && !compatibility.supportsOwners()) {
            status.addWarnings(
                    "clients may use each other's ids until this node has seen every other node on a version that"
                            + " enforces ownership: upgrade the nodes that run version 0.1");
        }
    }

    private void data(Status.Builder status) {
        status.setSpecificationVersion(parts.versions.version())
                .setSnapshotIndex(parts.store.latestIndex())
                .setSnapshotTrouble(parts.snapshotProblems.describe())
                .addAllSkippedInputs(parts.calls.skips.status())
                .setSkipsWithKey(true);
        String missing = parts.versions.missing();
        if (!missing.isEmpty()) {
            status.addWarnings(missing);
        }
    }

    private void group(Status.Builder status) {
        status.setGroup(parts.config.group())
                .setNode(parts.config.node())
                .setApplication(parts.config.application())
                .setRole(parts.log.role().name())
                .setLeaderReady(parts.log.isLeaderReady())
                .setTerm(parts.log.term())
                .setLeader(parts.members.leader(parts.peers.catchUp.leaderId()))
                .setVotersChanging(parts.peers.changes.areVotersChanging());
        String difference = parts.members.difference(parts.config.node());
        if (difference != null) {
            status.addWarnings(difference);
        }
        MemberList list = parts.members.list();
        list.all()
                .map(member -> MemberStatus.newBuilder()
                        .setNode(member.node())
                        .setRaftAddress(member.raftAddress().toString())
                        .setClientAddress(member.clientAddress().toString())
                        .setVotes(!list.isObserver(member.node()))
                        .setObserver(member.role() == NodeConfig.Role.OBSERVER)
                        .setAway(parts.peers.changes.isUnavailable(member.node()))
                        .setHttpAddress(Objects.toString(member.httpAddress(), "")))
                .forEach(status::addMembers);
        status.addAllFormerMembers(parts.members.former());
        parts.peers.changes.adding().map(parts.learners::of).ifPresent(status::setAdding);
        for (MemberStatus.Builder member : status.getMembersBuilderList()) {
            if (parts.log.isLeader() && !member.getVotes() && !member.getObserver()) {
                member.setCatchUp(parts.learners.of(member.getNode()));
            }
        }
    }
}
