package io.dsfm.ratis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.Member;
import io.dsfm.ratis.proto.Welcome;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which route a client tries next. */
final class RoutesTest {

    private static final HostPort FORWARDED = HostPort.parse("127.0.0.1:1");
    private static final HostPort N1 = HostPort.parse("n1:8000");
    private static final HostPort N2 = HostPort.parse("n2:8000");
    private static final HostPort N3 = HostPort.parse("n3:8000");
    private static final HostPort OUTER_1 = HostPort.parse("localhost:8101");
    private static final HostPort OUTER_2 = HostPort.parse("localhost:8102");

    @Test
    void triesTheClientAddressThenTheExternalOneThenATunnelAndStartsOver() {
        Routes routes = welcomedAt(FORWARDED);

        assertThat(failNext(routes, N2, 0)).isEqualTo(Route.direct(N2));
        assertThat(failNext(routes, N2, 0)).isEqualTo(new Route(N2, OUTER_2, N2, "n2", "g", false));
        assertThat(routes.hasUntried(N2, true, 0)).isTrue();
        assertThat(routes.hasUntried(N2, false, 0)).isFalse();
        assertThat(failNext(routes, N2, 0)).isEqualTo(new Route(N2, FORWARDED, FORWARDED, "n2", "g", true));
        assertThat(routes.hasUntried(N2, true, 0)).isFalse();
        assertThat(failNext(routes, N2, 0)).isEqualTo(Route.direct(N2));
    }

    @Test
    void aClientThatCameInByAnExternalAddressPrefersThem() {
        assertThat(welcomedAt(OUTER_1).next(N2, true, 0).dial()).isEqualTo(OUTER_2);
        assertThat(welcomedAt(N1).next(N2, true, 0).dial()).isEqualTo(N2);
    }

    @Test
    void keepsATunnelUntilTheDirectRouteWorks() {
        Routes routes = welcomedAt(N1);
        failNext(routes, N3, 0);
        assertThat(routes.isInside()).isTrue();
        assertThat(welcomedAt(FORWARDED).isInside()).isFalse();
        routes.onWelcome(routes.next(N3, true, 0), welcome("n3"));
        assertThat(routes.isInside()).isFalse();
        assertThat(routes.next(N3, true, 0).isTunnel()).isTrue();

        routes.onWelcome(routes.next(N3, false, 0), welcome("n3"));

        assertThat(routes.next(N3, true, 0)).isEqualTo(Route.direct(N3));
    }

    @Test
    void aMemberThatHasJustDiedIsNotSoughtOnOtherRoutes() {
        Routes routes = welcomedAt(N1);
        routes.onWelcome(Route.direct(N2), welcome("n2"));

        for (int i = 0; i < 5; i++) {
            assertThat(failNext(routes, N2, i)).isEqualTo(Route.direct(N2));
        }
        assertThat(failNext(routes, N2, Routes.PATIENCE_NANOS).isTunnel()).isTrue();
        assertThat(failNext(routes, N2, Routes.PATIENCE_NANOS)).isEqualTo(Route.direct(N2));
    }

    @Test
    void tunnelsStartAtUntriedNodesIfNoneHasAnsweredButNeverInATunnel() {
        Routes routes = new Routes(List.of(N1, N2, N3));
        routes.learn("n3", N3, null);
        routes.onFailed(Route.direct(N1), 0);
        assertThat(routes.all(N3, true)).extracting(Route::dial).containsExactly(N3, N2);

        routes.onWelcome(new Route(N1, N2, N2, "n1", "g", true), welcome("n1"));

        assertThat(routes.all(N3, true)).extracting(Route::dial).doesNotContain(N1);
    }

    @Test
    void aPinnedMemberHasNoOtherRouteAndAnotherNodeThereIsRejected() {
        Routes routes = welcomedAt(N1);
        routes.pin(N2, FORWARDED);

        Route only = failNext(routes, N2, 0);

        assertThat(routes.all(N2, true)).containsExactly(only);
        assertThat(only.leadsTo(welcome("n2"))).isTrue();
        assertThat(only.leadsTo(welcome("n1"))).isFalse();
        assertThat(only.leadsTo(welcome("n2").toBuilder().setGroup("other").build()))
                .isFalse();
    }

    private static Route failNext(Routes routes, HostPort address, long nowNanos) {
        Route route = routes.next(address, true, nowNanos);
        routes.onFailed(route, nowNanos);
        return route;
    }

    private static Routes welcomedAt(HostPort given) {
        Routes routes = new Routes(List.of(given));
        routes.onWelcome(Route.direct(given), welcome("n1"));
        return routes;
    }

    private static Welcome welcome(String node) {
        return Welcome.newBuilder()
                .setGroup("g")
                .setNode(node)
                .addMembers(member("n1", N1).setExternalAddress(OUTER_1.toString()))
                .addMembers(member("n2", N2).setExternalAddress(OUTER_2.toString()))
                .addMembers(member("n3", N3))
                .build();
    }

    private static Member.Builder member(String node, HostPort address) {
        return Member.newBuilder().setNode(node).setClientAddress(address.toString());
    }
}
