package io.dsfm.ratis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.wire.ConnectFailure;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LinkFailureTest {

    @Test
    void saysWhyWithoutTheAddressThatIsSaidAnyway() {
        assertThat(ConnectFailure.describe(new ConnectException("Connection refused: localhost/127.0.0.1:1")))
                .isEqualTo("cannot connect: connection refused");
        assertThat(ConnectFailure.describe(new ConnectException(
                        "finishConnect(..) failed with error(-111):" + " Connection refused: localhost/127.0.0.1:1")))
                .isEqualTo("cannot connect: connection refused");
        assertThat(ConnectFailure.describe(new UnknownHostException("nowhere")))
                .isEqualTo("cannot connect: unknown host");
        assertThat(ConnectFailure.describe(new ConnectTimeoutException("timed out: /10.0.0.1:1")))
                .isEqualTo("cannot connect: timed out");
        assertThat(ConnectFailure.describe(new IOException("other"))).isEqualTo("cannot connect: other");
    }

    @Test
    void recognizesARefusalOfEitherTransportInAnyLanguage() {
        assertThat(List.of(new ConnectException("Verbindungsaufbau abgelehnt"), nativeError(111)))
                .allMatch(ConnectFailure::isRefused);
        assertThat(List.of(
                        nativeError(104), // ECONNRESET
                        nativeError(99), // EADDRNOTAVAIL: this machine has no free port
                        new SocketException("Connection reset by peer"),
                        new ConnectTimeoutException("timed out: /10.0.0.1:1")))
                .noneMatch(ConnectFailure::isRefused);
    }

    private static ConnectException nativeError(int number) {
        return new ConnectException("finishConnect(..) failed with error(-" + number + "): Fehler");
    }

    @Test
    void asksWhetherItIsTheClientPortOnlyBeforeTheWelcome() {
        DecoderException strange = new DecoderException("strange");
        assertThat(NodeLink.describeFailure(strange, false)).contains("instead of its client-address");
        assertThat(NodeLink.describeFailure(strange, true)).isEqualTo("connection failed: strange");
    }
}
