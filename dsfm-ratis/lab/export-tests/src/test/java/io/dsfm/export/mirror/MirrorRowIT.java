package io.dsfm.export.mirror;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.export.SinkException;
import io.dsfm.export.jdbc.Postgres;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.ShardMap;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whose session a shard terminates when it finds its position locked. */
final class MirrorRowIT {

    private static final ShardMap SHARDS = ShardMap.of(
            new NamedGroup("a", List.of(new HostPort("127.0.0.1", 1))),
            new NamedGroup("b", List.of(new HostPort("127.0.0.1", 2))));

    private static Postgres postgres;

    private final Set<String> ownTransactions = new HashSet<>();
    private final List<Database> databases = new ArrayList<>();

    @BeforeAll
    static void startServer() throws Exception {
        postgres = Postgres.create();
    }

    @AfterAll
    static void stopServer() throws Exception {
        if (postgres != null) {
            postgres.close();
        }
    }

    @BeforeEach
    void createTheLeaseAndThePositions() throws SinkException {
        Database database = begin(ownTransactions);
        database.execute(
                "CREATE TABLE IF NOT EXISTS " + LeaseKeeper.TABLE + " AS SELECT 'mirror' AS name, 'active' AS owner");
        database.commit();
        prepare("a");
    }

    @AfterEach
    void disconnect() {
        databases.forEach(Database::disconnect);
    }

    @Test
    void sparesAnotherShardThatIsCreatingATable() throws SinkException {
        Database sibling = begin(ownTransactions);
        row(sibling, "b").clearSequences();

        prepare("a");

        assertThatCode(sibling::commit).doesNotThrowAnyException();
    }

    @Test
    void terminatesTheSessionOfAnotherExporter() throws SinkException {
        Database frozen = begin(new HashSet<>());
        row(frozen, "b").clearSequences();

        prepare("a");

        // The signal is asynchronous, and interrupts this statement at the latest.
        assertThatThrownBy(() -> frozen.execute("SELECT pg_sleep(60)")).isInstanceOf(SinkException.class);
    }

    private void prepare(String shard) throws SinkException {
        Database database = begin(ownTransactions);
        row(database, shard).prepare(new Origin(shard, "deployment"));
        database.commit();
    }

    private Database begin(Set<String> transactions) throws SinkException {
        Database database = new Database(postgres::connect, () -> Postgres.PASSWORD, true, transactions);
        databases.add(database);
        database.begin();
        return database;
    }

    private static MirrorRow row(Database database, String shard) {
        Source source = new Source(
                () -> {
                    throw new AssertionError("no group is contacted");
                },
                SHARDS,
                shard);
        return new MirrorRow(database, source, new Selection(List.of("counts"), List.of()), "mirror", "active");
    }
}
