package io.dsfm.ratis.client;

import static io.dsfm.ratis.network.gateway.FakeGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.network.gateway.FakeGroup;
import io.dsfm.ratis.network.gateway.FakeNode;
import io.dsfm.ratis.network.gateway.FaultyProxy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client keeps a link to each node, so that nobody has to connect when another one leads. */
@Tag("slow")
@Timeout(60)
class StandbyLinksTest {

    private static final byte[] INPUT = {1};

    private final FakeGroup group = new FakeGroup();
    private final FakeNode first = group.addNode().listen();
    private final FakeNode second = group.addNode().listen();
    private final FaultyProxy firstProxy = new FaultyProxy(first.port());
    private final FaultyProxy secondProxy = new FaultyProxy(second.port());
    private GroupClient client;

    /** Loading classes can take longer than a client waits for an answer. It would then connect and ask again. */
    @BeforeAll
    static void loadClasses() {
        StandbyLinksTest rehearsal = new StandbyLinksTest();
        try {
            rehearsal.connect();
            rehearsal.client.query(INPUT).join();
            rehearsal.group.lead(rehearsal.second);
            rehearsal.client.submit(INPUT).join();
        } finally {
            rehearsal.close();
        }
    }

    /** The tests count the connections and welcomes that follow. */
    @BeforeEach
    void connect() {
        first.advertise(firstProxy.address());
        second.advertise(secondProxy.address());
        client = connect(firstProxy.address());
        client.ready().join();
        eventually(() -> second.welcomes.get() > 0); // who is not greeted yet is told by its welcome who leads
        second.welcomes.set(0);
        firstProxy.resetAccepted();
        secondProxy.resetAccepted();
    }

    private static GroupClient connect(HostPort address) {
        return GroupClient.connect(new ClientOptions(List.of(address), FakeGroup.NAME, 5, 500, Duration.ofSeconds(30)));
    }

    @AfterEach
    void close() {
        client.close();
        firstProxy.close();
        secondProxy.close();
        group.close();
    }

    @Test
    void followsTheLeaderWithoutConnecting() {
        group.lead(second);

        assertThat(client.submit(INPUT).join().sequence()).isEqualTo(1);
        assertThat(secondProxy.accepted()).isZero();
    }

    /** Nobody waits for an answer, so nobody finds the old leader's silence strange. */
    @Test
    void hearsOfANewLeaderFromTheNewLeaderAndNeedNotAsk() {
        firstProxy.hold();
        group.lead(second);

        eventually(() -> second.keptAlive.availablePermits() > 0); // the client has gone over
        assertThat(second.welcomes).hasValue(0);
        assertThat(client.submit(INPUT).join().sequence()).isEqualTo(1);
        assertThat(secondProxy.accepted()).isZero();
    }

    /** On the old one the node would send what it learns of this client's requests. */
    @Test
    void standsByAtAFormerLeaderWithANewLink() {
        client.submit(INPUT).join();
        group.lead(second);
        client.submit(INPUT).join();

        eventually(() -> firstProxy.accepted() == 1 && first.gateway().connections() == 1);
        group.lead(first);

        assertThat(client.submit(INPUT).join().sequence()).isEqualTo(3);
        assertThat(firstProxy.accepted()).isEqualTo(1);
    }

    /** What a new link's node says of itself may be older than what is known. */
    @Test
    void staysWithAHealthyLeaderWhateverANewLinkSays() {
        second.claimToLead();
        secondProxy.cut();
        eventually(() -> second.welcomes.get() > 0);
        client.query(INPUT).join();

        assertThat(client.submit(INPUT).join().sequence()).isEqualTo(1);
        assertThat(second.submitCalls).hasValue(0);
        assertThat(firstProxy.accepted()).isZero();
    }

    /** Nobody would notice before it is needed. */
    @Test
    void noticesThatALinkCarriesNothing() {
        secondProxy.hold();

        eventually(() -> secondProxy.accepted() > 0);

        assertThat(firstProxy.accepted()).isZero();
    }

    @Test
    void keepsOneLinkToANodeThatHasTwoAddresses() {
        client.close();
        eventually(() -> first.gateway().connections() == 0 && second.gateway().connections() == 0);
        int accepted = firstProxy.accepted();
        int acceptedBySecond = secondProxy.accepted();

        client = connect(new HostPort("127.0.0.1", first.port()));
        client.ready().join();

        eventually(() -> second.gateway().connections() == 1);
        assertThat(client.submit(INPUT).join().sequence()).isEqualTo(1);
        group.lead(null);
        int asked = second.welcomes.get();
        eventually(() -> second.welcomes.get() > asked); // the leader is searched for
        assertThat(firstProxy.accepted()).isEqualTo(accepted);
        group.lead(second);
        assertThat(client.submit(INPUT).join().sequence()).isEqualTo(2);
        assertThat(secondProxy.accepted()).isEqualTo(acceptedBySecond + 1);
    }

    @Test
    void closesAllLinksWithTheClient() {
        client.close();

        eventually(() -> first.gateway().connections() == 0 && second.gateway().connections() == 0);
    }
}
