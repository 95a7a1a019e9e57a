package io.dsfm.ratis.network.access;

import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Status;
import java.util.Collections;
import java.util.Set;

/** Removes from a status what its reader may not see. Reading the status needs no right, so the rest is public. */
public final class StatusFilter {

    /** The commands of these rights quote the application's exceptions too, or read all data. */
    private static final Set<Right> OPERATORS = Set.of(Right.INSPECT, Right.ADMINISTER, Right.DEPLOY);

    private static final String WITHHELD = "details need 'dsfm status' with the right 'inspect'";

    private StatusFilter() {}

    public static Status apply(Status status, Set<Right> rights) {
        if (rights.contains(Right.INSPECT)) {
            return status;
        }
        Status.Builder shown = status.toBuilder().clearLastDivergenceInput().clearLastDivergenceOutputs();
        shown.setLastDivergence(withoutOutputs(status.getLastDivergence()));
        if (Collections.disjoint(rights, OPERATORS)) {
            // These name another caller, or quote an exception, whose message may hold the application's data.
            shown.setLastDenial(withheld(status.getLastDenial()));
            shown.setSnapshotTrouble(withheld(status.getSnapshotTrouble()));
            for (InstanceStatus.Builder instance : shown.getInstancesBuilderList()) {
                if (instance.hasCandidate()) {
                    String trouble = instance.getCandidate().getTrouble();
                    instance.getCandidateBuilder().setTrouble(trouble.isEmpty() ? "" : "in trouble; " + WITHHELD);
                }
            }
        }
        if (status.getHasAudiences() && Collections.disjoint(rights, OPERATORS) && !rights.contains(Right.FOLLOW)) {
            // A digest would confirm a guess at a private event, such as a one-time code.
            shown.getInstancesBuilderList().forEach(InstanceStatus.Builder::clearDigest);
        }
        return shown.build();
    }

    /** Keeps the first two parts of {@code where: what differs: the values}, which older nodes also send. */
    private static String withoutOutputs(String divergence) {
        String[] parts = divergence.split(": ", 3);
        return parts.length < 3 ? withheld(divergence) : parts[0] + ": " + parts[1] + "; " + WITHHELD;
    }

    /** An empty text means that there is no problem, so it stays empty. */
    private static String withheld(String text) {
        return text.isEmpty() ? "" : WITHHELD;
    }
}
