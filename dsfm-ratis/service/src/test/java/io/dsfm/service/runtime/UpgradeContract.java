package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.dsfm.service.runtime.probe.Note;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.Transferable;
import io.dsfm.statemachine.Transferable.Takeover;
import io.dsfm.statemachine.internal.KeptFiles;
import io.dsfm.statemachine.internal.MachineInternals;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades by takeover and by snapshot, between versions in different class loaders. */
public abstract class UpgradeContract {

    private static final IsolatingLoader OLD = new IsolatingLoader();
    private static final IsolatingLoader NEW = new IsolatingLoader();

    private final List<Driver> drivers = new ArrayList<>();
    private Driver first;

    /** The name of the engine under test. */
    protected abstract String engine();

    /** The settings of each instance. */
    protected Map<String, String> settings() {
        return Map.of();
    }

    @BeforeEach
    void start() throws Exception {
        first = create(OLD, Versions.First.class);
        run(first, "1 name one");
        run(first, "2 name two");
    }

    @AfterEach
    void stop() {
        drivers.forEach(Driver::close);
    }

    @Test
    void fieldsTablesAndTimersSurviveInBothDirections() throws Exception {
        run(first, "timer");
        Driver second = takeOver(NEW, Versions.WithColor.class, 1, first, Takeover.INSTANT);
        assertThat(second.digest()).isEqualTo(first.digest());
        first.close();
        assertThat(run(second, "1 color red")).isEqualTo("id 3");
        assertThat(second.fire(1).events).hasSize(1);

        Driver back = takeOver(OLD, Versions.First.class, 2, second, Takeover.INSTANT);
        assertThat(back.digest()).isEqualTo(second.digest());
        second.close();
        run(back, "1 name uno");
        Driver again = takeOver(NEW, Versions.WithColor.class, 1, back, Takeover.INSTANT);
        back.close();

        assertThat(read(again)).isEqualTo("1=[uno, red] 2=[two]");
        assertThat(Driver.write(again.freeze())).isEqualTo(again.snapshot());
    }

    @Test
    void theNewVersionRestartsFromTheFilesOfTheStoreThatItTookOver(@TempDir Path owner) throws Exception {
        Driver second = takeOver(NEW, Versions.WithColor.class, 1, first, Takeover.INSTANT);
        run(second, "1 color red");
        byte[] expected = second.snapshot();
        Optional<KeptFiles.View> view = files(second).freeze();
        assertThat(view.isPresent()).isEqualTo(!engine().equals("heap"));
        if (view.isEmpty()) {
            return;
        }
        run(second, "3 name later");
        ByteArrayOutputStream description = new ByteArrayOutputStream();
        view.get().write(owner, description);
        view.get().release();

        Driver restarted = create(NEW, Versions.WithColor.class);
        files(restarted).restore(new ByteArrayInputStream(description.toByteArray()));

        assertThat(restarted.snapshot()).isEqualTo(expected);
        try (Driver onHeap = Driver.of(Versions.WithColor.class, "heap")) {
            assertThatIOException()
                    .isThrownBy(() -> files(onHeap).restore(new ByteArrayInputStream(description.toByteArray())))
                    .withMessageContaining("another engine");
        }
    }

    private static KeptFiles files(Driver driver) {
        return MachineInternals.of(driver.machine)
                .internalCapability(KeptFiles.class)
                .orElseThrow();
    }

    @Test
    void theOldVersionContinuesAsIfNothingHadHappened() throws Exception {
        byte[] marked = first.snapshot();
        first.revertible().mark(1);
        run(first, "3 name three");
        byte[] before = first.snapshot();
        Driver second = takeOver(NEW, Versions.WithColor.class, 1, first, Takeover.INSTANT);
        run(second, "1 name changed");

        assertThat(first.snapshot()).isEqualTo(before);
        assertThat(run(first, "4 name four")).isEqualTo("id 4");
        assertThat(read(first)).isEqualTo("1=[one] 2=[two] 3=[three] 4=[four]");
        assertThat(read(second)).isEqualTo("1=[changed] 2=[two] 3=[three]");
        first.revertible().revertTo(1);
        assertThat(first.snapshot()).isEqualTo(marked);
    }

    @Test
    void theOldVersionRollsBackAndIsTakenOverAgainAfterTheNewOneIsClosed() throws Exception {
        first.revertible().mark(1);
        run(first, "3 name three");
        Driver truncated = takeOver(NEW, Versions.WithColor.class, 1, first, Takeover.INSTANT);
        run(truncated, "1 name changed");
        truncated.close();
        takeOver(NEW, Versions.WithColor.class, 1, first, Takeover.INSTANT).close();

        first.revertible().revertTo(1);

        assertThat(read(takeOver(NEW, Versions.WithColor.class, 1, first, Takeover.INSTANT)))
                .isEqualTo("1=[one] 2=[two]");
    }

    @Test
    void theNewVersionRollsBackToTheTakeover() throws Exception {
        Driver second = takeOver(NEW, Versions.WithColor.class, 1, first, Takeover.INSTANT);
        second.revertible().mark(5);
        run(second, "1 color red");

        second.revertible().revertTo(5);

        assertThat(read(second)).isEqualTo("1=[one] 2=[two]");
        assertThat(second.digest()).isEqualTo(first.digest());
    }

    @Test
    void aViewOfTheOldVersionStaysValid() throws Exception {
        byte[] expected = first.snapshot();
        Freezable.View view = first.freeze();
        Driver second = takeOver(NEW, Versions.WithColor.class, 1, first, Takeover.INSTANT);
        run(second, "1 name changed");
        first.close();
        second.close();

        assertThat(Driver.write(view)).isEqualTo(expected);
    }

    @Test
    void aMigrationChangesTheKeyTypeAndFreesTheOldName() throws Exception {
        Driver second = takeOver(NEW, Versions.Migrating.class, 1, first, Takeover.MIGRATION);

        assertThat(read(second)).isEqualTo("v1-3=[one] v1-4=[two]");
        assertThat(read(first)).isEqualTo("1=[one] 2=[two]");
        assertThat(read(takeOver(OLD, Versions.OtherKeys.class, 2, second, Takeover.INSTANT)))
                .isEmpty();
    }

    @Test
    void aMigrationDoesNotRunWithinItsVersion() throws Exception {
        Driver second = takeOver(NEW, Versions.Migrating.class, 1, first, Takeover.MIGRATION);
        byte[] snapshot = second.snapshot();

        second.restore(snapshot);

        assertThat(takeOver(OLD, Versions.Migrating.class, 2, second, Takeover.INSTANT)
                        .snapshot())
                .isEqualTo(snapshot);
    }

    @Test
    void aFailedMigrationChangesNeitherVersion() throws Exception {
        run(first, "3 name poison");
        byte[] before = first.snapshot();
        Driver second = create(NEW, Versions.Migrating.class);

        assertThatIOException().isThrownBy(() -> second.takeOver(1, first)).withMessageContaining("convert item 3");
        assertThatIOException().isThrownBy(() -> second.restore(1, before)).withMessageContaining("convert item 3");

        assertThat(read(second)).isEmpty();
        assertThat(first.snapshot()).isEqualTo(before);
        assertThat(run(first, "3 name three")).isEqualTo("id 4");
    }

    @Test
    void aMigrationCannotOpenATableWithOtherTypes() throws Exception {
        Driver second = create(NEW, Versions.Misreading.class);

        assertThatIOException()
                .isThrownBy(() -> second.takeOver(1, first))
                .withMessageContainingAll("incompatible", "items");
    }

    @Test
    void refusesIncompatibleChangesByName() throws Exception {
        assertRefused(Versions.OtherKeys.class, "items", "long", "string");
        assertRefused(Versions.ReusedNumber.class, "Item", "name", "color");
    }

    @Test
    void refusesAVersionWithoutAHandlerOnlyWhileTimersArePending() throws Exception {
        run(first, "timer");
        assertRefused(Versions.WithoutTimers.class, "timer=probe.Alarm, pending=1");

        first.fire(1);

        assertThat(read(takeOver(NEW, Versions.WithoutTimers.class, 1, first, Takeover.INSTANT)))
                .isEqualTo("2=[two]");
    }

    @Test
    void takesOverOnlyFromAServiceOnTheSameEngine() throws Exception {
        Transferable second = (Transferable) create(NEW, Versions.WithColor.class).machine;
        List<Object> otherEngine = new ArrayList<>((List<?>) ((Transferable) first.machine).state());
        otherEngine.set(1, "tape");

        assertThat(second.plan(1, otherEngine)).isEqualTo(Takeover.UNSUPPORTED);
        assertThat(second.plan(1, List.of("dsfm-service/2"))).isEqualTo(Takeover.UNSUPPORTED);
        assertThat(second.plan(1, new Object())).isEqualTo(Takeover.UNSUPPORTED);
        assertThatIOException().isThrownBy(() -> second.takeOver(1, otherEngine));
    }

    private void assertRefused(Class<?> service, String... names) throws Exception {
        Driver next = create(NEW, service);
        byte[] snapshot = first.snapshot();
        assertThatIOException().isThrownBy(() -> next.plan(1, first)).withMessageContainingAll(names);
        assertThatIOException().isThrownBy(() -> next.takeOver(1, first)).withMessageContainingAll(names);
        assertThatIOException().isThrownBy(() -> next.restore(1, snapshot)).withMessageContainingAll(names);
        assertThatIOException().isThrownBy(() -> next.restore(snapshot)).withMessageContainingAll(names);
    }

    /** Also checks that the heap engine gets the same state from a snapshot. */
    private Driver takeOver(IsolatingLoader loader, Class<?> service, int version, Driver from, Takeover expected)
            throws Exception {
        Driver next = create(loader, service);
        try (Driver restored = Driver.of(service, "heap")) {
            restored.restore(version, from.snapshot());
            assertThat(next.plan(version, from)).isEqualTo(expected);
            next.takeOver(version, from);
            assertThat(next.snapshot()).isEqualTo(restored.snapshot());
            assertThat(next.digest()).isEqualTo(restored.digest());
        }
        return next;
    }

    private Driver create(IsolatingLoader loader, Class<?> service) throws ReflectiveOperationException {
        Driver driver = new Driver(loader.variant(service, engine()).create(settings()));
        drivers.add(driver);
        assertThat(driver.machine.getClass().getClassLoader()).isSameAs(loader);
        return driver;
    }

    private static String run(Driver driver, String command) throws IOException {
        Driver.Output output = driver.submit("Run", note(command));
        assertThat(output.failure).isNull();
        return Note.parseFrom(output.reply().response()).getText();
    }

    private static String read(Driver driver) throws IOException {
        var reply = driver.query("Read", note(""));
        assertThat(reply.code()).isNull();
        return Note.parseFrom(reply.response()).getText();
    }
}
