package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.poison.Bugs;
import io.dsfm.ratis.application.jar.JarMachine;
import io.dsfm.ratis.application.jar.older.FormatOneLayout;
import io.dsfm.ratis.application.jar.older.OlderServices;
import io.dsfm.service.Keys;
import io.dsfm.service.runtime.probe.Alarm;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.internal.MachineInternals;
import io.dsfm.statemachine.internal.RowStore;
import io.dsfm.statemachine.internal.ServiceTables;
import io.dsfm.statemachine.internal.TableLayout;
import io.dsfm.statemachine.internal.TableLayout.Counter;
import io.dsfm.statemachine.internal.TableLayout.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The contract of {@link ServiceTables}, for this library and for the node's adapter. The adapter also reads stored data,
 * so a change of the layout that fails here needs a new snapshot format.
 */
final class MachineTablesTest {

    private static final String ALARM = Alarm.getDescriptor().getFullName();
    private static final int FIRST_VERSION = 2;
    private static final int NEXT_VERSION = 3;

    enum Route {
        TYPED,
        ADAPTER;

        ServiceTables tables(Driver driver) {
            return this == TYPED
                    ? MachineInternals.of(driver.machine)
                            .internalCapability(ServiceTables.class)
                            .orElseThrow()
                    : OlderServices.tables(JarMachine.transferable(driver.machine));
        }
    }

    private record Logging(RowStore store, List<String> written) implements RowStore {
        Logging(RowStore store) {
            this(store, new ArrayList<>());
        }

        @Override
        public byte @Nullable [] get(String table, byte[] key) {
            return store.get(table, key);
        }

        @Override
        public byte @Nullable [] put(String table, byte[] key, byte @Nullable [] value) {
            written.add(table);
            return store.put(table, key, value);
        }

        @Override
        public List<Row> scan(String table, byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax) {
            return store.scan(table, from, end, isDescending, rowsMax);
        }

        @Override
        public RowStore freeze() {
            return store.freeze();
        }

        @Override
        public void close() {
            store.close();
        }

        byte @Nullable [] firstValue(String table) {
            List<Row> first = scan(table, Rows.FIRST_KEY, null, false, 1);
            return first.isEmpty() ? null : first.get(0).value();
        }
    }

    private final Driver driver = run(Driver.of(Indexed.First.class, "heap"), "1=a", "2=b");

    private static Driver run(Driver driver, String... commands) {
        for (String command : commands) {
            assertThat(driver.submit("Run", note(command)).failure).isNull();
        }
        return driver;
    }

    @ParameterizedTest
    @EnumSource
    void anInterceptorSeesTheWritesAndChangesNoState(Route route) throws IOException {
        Logging store = route.tables(driver).intercept(FIRST_VERSION, Logging::new);
        run(driver, "3=c");

        Driver untouched = run(Driver.of(Indexed.First.class, "heap"), "1=a", "2=b", "3=c");
        assertThat(store.written).containsExactlyInAnyOrder("notes", "by-letter");
        assertThat(Driver.write(driver.freeze())).isEqualTo(untouched.snapshot());
        assertThat(route.tables(driver).rowCounts()).containsEntry("notes", 3L);
    }

    @ParameterizedTest
    @EnumSource
    void theNextVersionReturnsTheInterceptorOnEitherRoute(Route route) throws Exception {
        for (Route nextRoute : Route.values()) {
            Driver first = Driver.of(Indexed.First.class, "heap");
            Logging store = route.tables(first).intercept(FIRST_VERSION, Logging::new);
            Driver next = new Driver(
                    new IsolatingLoader().variant(Indexed.Same.class, "heap").create());
            next.takeOver(FIRST_VERSION, first);

            RowStore found = nextRoute.tables(next).intercept(NEXT_VERSION, current -> current);

            assertThat(found).isSameAs(store);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aBorrowerWorksOnTheOwnersRows(Route route) throws IOException {
        ServiceTables owner = route.tables(driver);
        Logging store = owner.intercept(FIRST_VERSION, Logging::new);
        Driver borrower = Driver.of(Indexed.First.class, "heap");

        route.tables(borrower).borrow(FIRST_VERSION, store, owner.rowCounts());
        run(borrower, "3=c");

        assertThat(route.tables(borrower).rowCounts()).containsEntry("notes", 3L);
        assertThat(store.scan("notes", Rows.FIRST_KEY, null, false, 10)).hasSize(3);
    }

    @ParameterizedTest
    @EnumSource
    void aBorrowerRefusesTimersWithoutAHandler(Route route) throws IOException {
        Logging store = route.tables(driver).intercept(FIRST_VERSION, Logging::new);
        var rowCounts = route.tables(driver).rowCounts();
        rowCounts.put(SystemTables.TIMER_PREFIX + "other.Timer", 1L);
        ServiceTables borrower = route.tables(Driver.of(Indexed.First.class, "heap"));

        assertThatThrownBy(() -> borrower.borrow(FIRST_VERSION, store, rowCounts))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("timer=other.Timer");
    }

    @ParameterizedTest
    @EnumSource
    void theLayoutExplainsTablesTimersAndCounters(Route route) throws IOException {
        ServiceTables tables = route.tables(driver);
        TableLayout layout = tables.layout();
        Logging store = tables.intercept(FIRST_VERSION, Logging::new);
        driver.machine.onHistoryLost(40);
        run(driver, "timer");

        assertThat(layout.declaredTables(tables.catalog()))
                .containsExactly(
                        new Table("by-letter", "((string,int),(int,string))", "dsfm.IndexEntry", true),
                        new Table(
                                "notes",
                                "(int,string)",
                                note("").getDescriptorForType().getFullName(),
                                false));
        assertThat(tables.rowCounts().keySet().stream().flatMap(name -> layout.timerTable(name).stream()))
                .containsExactly(new Table("$timer:" + ALARM, "long", ALARM, false));
        List<RowStore.Row> counters = store.scan("$ids", Rows.FIRST_KEY, null, false, 10);
        assertThat(counters)
                .map(row -> layout.counterAt("$ids", row.key()).orElseThrow())
                .containsExactly(Counter.IDS, Counter.TIMER_IDS);
        assertThat(counters).map(row -> layout.decodeCounter(row.value())).containsExactly(40L, 41L);
        assertThat(layout.counterAt("notes", counters.get(0).key())).isEmpty();
        assertThat(layout.encodeCounter(41)).isEqualTo(counters.get(1).value());
        assertThat(layout.decodeCounter(null)).isZero();
        assertThat(layout.lastId(store)).isEqualTo(40);
        assertThat(new FormatOneLayout().timerKey(41)).isEqualTo(Keys.LONG.encode(41L));
    }

    @ParameterizedTest
    @EnumSource
    void anIndexIsCompleteOnlyInTheVersionThatItsStatusNames(Route route) throws IOException {
        TableLayout layout = route.tables(driver).layout();
        Logging store = route.tables(driver).intercept(FIRST_VERSION, Logging::new);
        FormatOneLayout stored = new FormatOneLayout();
        FormatOneLayout.FirstRows relabeled = table -> {
            byte[] row = store.firstValue(table);
            return row == null ? null : layout.asWrittenBy(NEXT_VERSION, table, row);
        };

        assertThat(stored.isIndexComplete("by-letter", NEXT_VERSION, relabeled)).isTrue();
        assertThat(stored.isIndexComplete("by-letter", NEXT_VERSION, store::firstValue))
                .isFalse();
        assertThat(stored.isIndexComplete("by-letter", FIRST_VERSION, store::firstValue))
                .isTrue();
        assertThat(relabeled.firstValue("notes")).isEqualTo(store.firstValue("notes"));
    }

    @Test
    void aJarSharesTheInterfacesWithTheNode(@TempDir Path directory) throws IOException {
        StateMachine machine = GuardedJar.open(Bugs.class, directory).create();

        assertThat(MachineInternals.of(machine).internalCapability(ServiceTables.class))
                .isPresent();
        assertThat(JarMachine.tables(machine).layout()).isNotInstanceOf(FormatOneLayout.class);
    }

    @Test
    void aServiceRunsOnANodeThatLacksTheInterfaces() throws Exception {
        IsolatingLoader olderNode = new IsolatingLoader(List.of(ServiceTables.class.getPackageName()));
        Driver first = new Driver(olderNode.variant(Indexed.First.class, "heap").create());
        Driver next = new Driver(olderNode.variant(Indexed.Same.class, "heap").create());

        assertThat(first.machine.getClass().getMethods()).isNotEmpty(); // loads the types in all signatures
        assertThat(run(first, "1=a", "2=b").snapshot()).isEqualTo(driver.snapshot());
        next.takeOver(FIRST_VERSION, first);
        run(next, "3=c");
        assertThatThrownBy(() -> Route.TYPED.tables(next)).isInstanceOf(NoClassDefFoundError.class);
    }
}
