package io.dsfm.ratis.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.TableView;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.network.api.TableFormat;
import io.dsfm.ratis.proto.TableInfo;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TableSetTest {
    private static final byte[] ALL = {};

    private final List<String> described = new ArrayList<>();
    private String endedShard = "";
    private RuntimeException refusal = new IllegalStateException();

    @Test
    void mergesPagesInUnsignedKeyOrder() {
        TableSet set =
                new TableSet(List.of(shard("a", 1, 200), shard("b"), shard("c", 1, 2, 255)), TableSet.KEEP_ALIVE);

        assertThat(set.rows("t", ALL).map(TableSetTest::text)).containsExactly("a1", "c1", "c2", "a200", "c255");
    }

    @Test
    void readsTheTimersAlthoughNoViewListsThem() {
        TableSet set = new TableSet(List.of(shard("a", 2), shard("b", 1)), TableSet.KEEP_ALIVE);

        assertThat(set.rows(TableFormat.TIMERS, ALL).map(TableSetTest::text)).containsExactly("b1", "a2");
    }

    @Test
    void keepsTheViewOfAShardAliveWhileOnlyOthersHaveRows() {
        TableSet set = new TableSet(List.of(shard("a", 1, 2), shard("b")), Duration.ZERO);
        described.clear();

        assertThat(set.rows("t", ALL).limit(2)).hasSize(2);

        assertThat(described).contains("b");
    }

    @Test
    void failsWithTheShardsNameIfAViewEndsBetweenPages() throws IOException {
        var rows = new TableSet(List.of(shard("a", 1, 3), shard("b", 2, 4)), TableSet.KEEP_ALIVE)
                .rows("t", ALL)
                .iterator();
        assertThat(text(rows.next())).isEqualTo("a1");

        endedShard = "b";
        refusal = refusalOfAClosedClient();

        assertThatThrownBy(() -> rows.forEachRemaining(row -> {}))
                .isInstanceOf(TableSet.ReadException.class)
                .hasMessage("b: " + refusal.getMessage());
    }

    /** Only the client can create its exceptions. */
    private static RefusedException refusalOfAClosedClient() throws IOException {
        GroupClient client;
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            HostPort address = new HostPort(silent.getInetAddress().getHostAddress(), silent.getLocalPort());
            client = GroupClient.connect(ClientOptions.builder(List.of(address)).build());
            client.close();
        }
        return catchThrowableOfType(RefusedException.class, () -> TableView.open(client));
    }

    private static String text(TableSet.Row row) {
        return row.source().shard() + Byte.toUnsignedInt(row.stored().key()[0]);
    }

    /** A view whose pages have one row each. */
    private TableSet.Source shard(String name, int... keys) {
        return new TableSet.Source(name, new TableView(request -> {
            if (name.equals(endedShard)) {
                throw refusal;
            }
            TablePage.Builder page =
                    TablePage.newBuilder().addTables(TableInfo.newBuilder().setName("t"));
            int position = request.getFrom().isEmpty() ? 0 : request.getFrom().byteAt(0);
            if (request.getTable().isEmpty()) {
                described.add(name);
            } else if (position < keys.length) {
                page.addRows(TableRow.newBuilder().setKey(oneByte(keys[position])))
                        .setNext(oneByte(position + 1));
            }
            return page.build();
        }));
    }

    private static ByteString oneByte(int value) {
        return ByteString.copyFrom(new byte[] {(byte) value});
    }
}
