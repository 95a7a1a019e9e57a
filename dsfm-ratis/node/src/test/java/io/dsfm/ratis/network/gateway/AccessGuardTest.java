package io.dsfm.ratis.network.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.proto.Activate;
import io.dsfm.ratis.proto.BackupRequest;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.DifferencesRequest;
import io.dsfm.ratis.proto.KeepAlive;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.proto.MissingRight;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.OpenSession;
import io.dsfm.ratis.proto.Query;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.SnapshotRequest;
import io.dsfm.ratis.proto.StatusRequest;
import io.dsfm.ratis.proto.Submit;
import io.dsfm.ratis.proto.SubmitBatch;
import io.dsfm.ratis.proto.Subscribe;
import io.dsfm.ratis.proto.TransferRequest;
import io.dsfm.ratis.proto.TryVersion;
import io.dsfm.ratis.tls.Caller;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Each kind of request against each right. */
final class AccessGuardTest {

    private static final long ID = 7;

    private final MetricRegistry metrics = new MetricRegistry();
    private final Denials denials = new Denials(metrics);
    private final AccessGuard guard = new AccessGuard(denials);

    private static ClientFrame frame(ClientFrame.Builder frame) {
        return frame.build();
    }

    private static final ClientFrame SUBMIT = frame(ClientFrame.newBuilder()
            .setSubmit(SubmitBatch.newBuilder()
                    .addRequests(Submit.newBuilder().setClientId(3).setRequestNumber(1))
                    .addRequests(Submit.newBuilder().setClientId(3).setRequestNumber(2))));
    private static final ClientFrame OPEN = frame(
            ClientFrame.newBuilder().setOpenSession(OpenSession.newBuilder().setCorrelationId(ID)));
    private static final ClientFrame QUERY =
            frame(ClientFrame.newBuilder().setQuery(Query.newBuilder().setCorrelationId(ID)));
    private static final ClientFrame SNAPSHOT = frame(
            ClientFrame.newBuilder().setSnapshot(SnapshotRequest.newBuilder().setCorrelationId(ID)));
    private static final ClientFrame TRANSFER = frame(
            ClientFrame.newBuilder().setTransfer(TransferRequest.newBuilder().setCorrelationId(ID)));
    private static final ClientFrame MEMBER =
            frame(ClientFrame.newBuilder().setMember(MemberRequest.newBuilder().setCorrelationId(ID)));
    private static final ClientFrame BACKUP =
            frame(ClientFrame.newBuilder().setBackup(BackupRequest.newBuilder().setCorrelationId(ID)));
    private static final ClientFrame DIFFERENCES = frame(ClientFrame.newBuilder()
            .setDifferences(DifferencesRequest.newBuilder().setCorrelationId(ID)));
    private static final ClientFrame TRY_VERSION =
            frame(ClientFrame.newBuilder().setTryVersion(TryVersion.newBuilder().setCorrelationId(ID)));
    private static final ClientFrame ACTIVATE =
            frame(ClientFrame.newBuilder().setActivate(Activate.newBuilder().setCorrelationId(ID)));
    private static final ClientFrame SUBSCRIBE =
            frame(ClientFrame.newBuilder().setSubscribe(Subscribe.newBuilder().setSubscriptionId(ID)));
    private static final ClientFrame KEEP_ALIVE =
            frame(ClientFrame.newBuilder().setKeepAlive(KeepAlive.getDefaultInstance()));
    private static final ClientFrame STATUS =
            frame(ClientFrame.newBuilder().setStatus(StatusRequest.getDefaultInstance()));

    private void admit(Set<Right> rights) {
        guard.admit(new Caller("feeder", rights, "name=feeder"));
    }

    private void assertNeeds(Right needed, MissingRight missing, ClientFrame... frames) {
        for (ClientFrame frame : frames) {
            admit(EnumSet.of(needed));
            assertThat(guard.refusal(frame)).as("%s with %s", frame, needed).isNull();
            Right other = List.of(DIFFERENCES, TRY_VERSION, ACTIVATE).contains(frame) ? Right.DEPLOY : needed;
            admit(EnumSet.of(other));
            assertThat(guard.refusal(frame)).as("%s with %s", frame, other).isNull();
            admit(EnumSet.complementOf(EnumSet.of(needed, other)));
            List<NodeFrame> refused = guard.refusal(frame);
            assertThat(refused).as("%s without %s", frame, needed).isNotNull();
            refused.forEach(answer -> assertThat(
                            answer.hasStreamEnded()
                                    ? answer.getStreamEnded().getMissingRight()
                                    : answer.getRefusal().getMissingRight())
                    .isEqualTo(missing));
        }
    }

    @Test
    void eachRequestNeedsItsRightAndNoOther() {
        assertNeeds(Right.SUBMIT, MissingRight.MISSING_SUBMIT, OPEN, SUBMIT, KEEP_ALIVE);
        assertNeeds(Right.QUERY, MissingRight.MISSING_QUERY, QUERY);
        ClientFrame.Builder tables = QUERY.toBuilder();
        tables.getQueryBuilder().getTablesBuilder().setTable("accounts");
        assertNeeds(Right.INSPECT, MissingRight.MISSING_INSPECT, tables.build());
        assertNeeds(Right.FOLLOW, MissingRight.MISSING_FOLLOW, SUBSCRIBE);
        ClientFrame.Builder deploy = ClientFrame.newBuilder();
        deploy.getDeployBuilder().setCorrelationId(7);
        assertNeeds(Right.DEPLOY, MissingRight.MISSING_DEPLOY, deploy.build());
        assertNeeds(
                Right.ADMINISTER,
                MissingRight.MISSING_ADMINISTER,
                SNAPSHOT,
                TRANSFER,
                BACKUP,
                MEMBER,
                DIFFERENCES,
                TRY_VERSION,
                ACTIVATE);
    }

    @Test
    void everybodyMayAskHowTheNodeIs() {
        admit(EnumSet.noneOf(Right.class));

        assertThat(guard.refusal(STATUS)).isNull();
    }

    @Test
    void theAnswerIsForTheOneWhoAsked() {
        admit(EnumSet.noneOf(Right.class));

        assertThat(guard.refusal(SUBMIT))
                .extracting(answer -> answer.getRefusal().getRequestNumber())
                .containsExactly(1L, 2L);
        for (ClientFrame asked :
                List.of(OPEN, QUERY, SNAPSHOT, TRANSFER, BACKUP, MEMBER, DIFFERENCES, TRY_VERSION, ACTIVATE)) {
            assertThat(guard.refusal(asked))
                    .extracting(answer -> answer.getRefusal().getCorrelationId())
                    .containsExactly(ID);
        }
        assertThat(guard.refusal(SUBSCRIBE))
                .extracting(answer -> answer.getStreamEnded().getSubscriptionId())
                .containsExactly(ID);
    }

    @Test
    void itIsSaidAndCountedWhatWasMissingAndToWhom() {
        admit(EnumSet.of(Right.SUBMIT));

        Refusal refusal = guard.refusal(TRANSFER).get(0).getRefusal();

        assertThat(refusal.getReason()).isEqualTo(RefusalReason.INVALID); // which clients of version 0.1 do not repeat
        assertThat(refusal.getDetail()).contains("the right 'administer' is missing: name=feeder");
        assertThat(denials.count()).isEqualTo(1);
        assertThat(denials.last()).isEqualTo(refusal.getDetail());
        assertThat(metrics.meter("gateway.denials.administer").getCount()).isEqualTo(1);
    }
}
