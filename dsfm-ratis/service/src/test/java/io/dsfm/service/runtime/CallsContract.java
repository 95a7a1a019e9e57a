package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.service.Code;
import io.dsfm.service.Services;
import io.dsfm.service.runtime.probe.Note;
import io.dsfm.service.wire.CallMessages.Call;
import io.dsfm.service.wire.CallMessages.CallReply;
import io.dsfm.service.wire.CallMessages.EncodedOutcome;
import io.dsfm.service.wire.CallMessages.Item;
import io.dsfm.service.wire.CallMessages.Receipt;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.FieldWriter;
import io.dsfm.service.wire.Fields;
import io.dsfm.service.wire.Reply;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Groups pay each other through couriers that lose, repeat, delay and reorder every input. Meanwhile inputs are rolled back or failed
 * by the group, groups restart, and with odd seeds they are restored and continued. In the end, the books must agree.
 */
public abstract class CallsContract {

    private static final int STEPS = 600;
    private static final List<String> NAMES = List.of("a", "b", "c");

    /** The name of the engine under test. */
    protected abstract String engine();

    /** The settings of each instance. */
    protected Map<String, String> settings() {
        return Map.of();
    }

    /** How many runs the engine is quick enough for. */
    protected abstract int seeds();

    @Test
    void everyCallAndEveryReplyIsExecutedOnceAndInOrder() throws IOException {
        for (int seed = 0; seed < seeds(); seed++) {
            Run run = new Run(seed);
            try {
                run.play();
                run.settle();
                run.audit();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed=" + seed + ": " + e.getMessage(), e);
            } finally {
                run.groups.values().forEach(group -> group.driver.close());
            }
        }
    }

    private final class Group {
        final String name;
        final Driver driver = new Driver(Services.variant(Purse.class, engine()).create(settings()));
        final List<byte[]> backups = new ArrayList<>();

        Group(String name) throws IOException {
            this.name = name;
            driver.isReplay = true; // which keeps the log quiet
            backups.add(driver.snapshot());
        }

        Reply submit(String method, FieldWriter body) {
            return driver.submit(new Envelope(method, body.toBytes()).encode()).reply();
        }

        /** Returns the ids of one kind of booking with a peer, in the order of their execution. */
        List<Long> booked(String kinds, Group peer) {
            return Fields.of(driver.query("Read", note("")).response())
                    .string(Note.TEXT_FIELD_NUMBER)
                    .lines()
                    .map(line -> line.split(" ", -1))
                    .filter(words -> kinds.contains(words[0]) && words[1].equals(peer.name))
                    .map(words -> Long.valueOf(words[2]))
                    .toList();
        }

        Fields outbox(FieldWriter request) {
            byte[] query = new Envelope("$Outbox", request.toBytes()).encode();
            byte[] answer = driver.machine.query(ByteBuffer.wrap(query));
            return Fields.of(Reply.decode(ByteBuffer.wrap(answer)).response());
        }

        long history() {
            return outbox(new FieldWriter()).fixed(2);
        }

        /** Returns the pair with its pending or its unresolved calls. Founds the group if it asks for that. */
        @Nullable
        Fields read(Group peer, boolean isUnresolved) {
            if (history() != 0) {
                submit("$Found", new FieldWriter().string(1, name).string(2, "id"));
            }
            FieldWriter read =
                    new FieldWriter().string(1, peer.name).number(4, STEPS).number(5, isUnresolved ? 1 : 0);
            return outbox(new FieldWriter().element(1, read.toBytes())).messages(3).stream()
                    .filter(pair -> pair.string(1).equals(peer.name))
                    .findAny()
                    .orElse(null);
        }
    }

    /** An input on its way: a call, or with a receipt its reply. */
    private record Parcel(Call call, @Nullable Receipt receipt) {

        String receiver() {
            return receipt == null ? call.to() : call.from();
        }

        byte[] input() {
            return receipt == null
                    ? new Envelope(Call.NAME, call.encode()).encode()
                    : new Envelope(
                                    CallReply.NAME,
                                    new CallReply(call.to(), call.senderHistory(), call.item(), receipt).encode())
                            .encode();
        }
    }

    private final class Run {
        final Map<String, Group> groups = new TreeMap<>();
        private final Random random;
        private final boolean hasRestores;
        private final List<Parcel> inFlight = new ArrayList<>();
        /** Any of these may still arrive, from a courier that was paused. */
        private final List<Parcel> everSent = new ArrayList<>();

        private final Set<Long> lostPayments = new HashSet<>();
        private final Set<Long> lostCredits = new HashSet<>();
        private long lastId;
        private long nowNanos = Driver.NOW_NANOS;

        Run(int seed) throws IOException {
            random = new Random(seed);
            hasRestores = seed % 2 == 1;
            for (String name : NAMES) {
                groups.put(name, new Group(name));
            }
        }

        void play() throws IOException {
            for (int step = 0; step < STEPS; step++) {
                nowNanos += 1_000_000;
                groups.values().forEach(group -> group.driver.nowNanos = nowNanos);
                Group group = anyGroup();
                Group peer = anyGroup();
                int dice = random.nextInt(200);
                if (dice < 24) {
                    group.driver.submit("Run", note("pay " + peer.name + " " + ++lastId));
                } else if (dice < 44) {
                    pickUp(group, peer).forEach(this::post);
                } else if (dice < 52) {
                    carryAll(group, peer);
                } else if (dice < 56) {
                    resolve(group, peer);
                } else if (dice < 60) {
                    group.backups.add(group.driver.snapshot());
                } else if (dice < 61) {
                    restart(group);
                } else if (dice < 63 && hasRestores) {
                    restore(group);
                } else if (dice < 83 && hasRestores) {
                    resume(group, peer);
                } else {
                    deliverAny();
                }
            }
        }

        /** Lets a sound courier and an operator finish. Each round gets a pair one step further, or drains a stream. */
        void settle() {
            for (int round = 0; !isSettled(); round++) {
                assertThat(round).as("rounds until nothing is pending").isLessThan(20);
                for (Group group : groups.values()) {
                    for (Group peer : groups.values()) {
                        if (hasRestores) {
                            resume(group, peer);
                        }
                        carryAll(group, peer);
                        resolve(group, peer);
                    }
                }
            }
        }

        void audit() {
            long surplus = 0;
            long explained = 0;
            for (Group sender : groups.values()) {
                for (Group receiver : groups.values()) {
                    List<Long> paid = sender.booked("paid", receiver);
                    List<Long> credited = receiver.booked("credited", sender);
                    List<Long> refunded = sender.booked("refunded", receiver);
                    assertThat(credited).as("credited").doesNotHaveDuplicates().isSorted();
                    assertThat(sender.booked("confirmed refunded", receiver))
                            .as("replies")
                            .containsExactlyInAnyOrderElementsOf(paid);
                    assertThat(refunded).as("refunded and credited").noneMatch(credited::contains);
                    surplus += sum(credited) + sum(refunded) - sum(paid);
                    explained += sum(credited.stream()
                            .filter(id -> !paid.contains(id) && lostPayments.contains(id))
                            .toList());
                    explained -= sum(sender.booked("confirmed", receiver).stream()
                            .filter(id -> !credited.contains(id) && lostCredits.contains(id))
                            .toList());
                }
            }
            assertThat(surplus).as("money, but for what restores have lost").isEqualTo(explained);
        }

        /** Returns what a courier would send now: a greeting, and the calls once it knows the receiver. */
        private List<Parcel> pickUp(Group group, Group peer) {
            List<Parcel> parcels = new ArrayList<>();
            Fields pair = group.read(peer, false);
            if (pair == null) {
                return parcels;
            }
            long history = group.history();
            for (Fields sent : pair.messages(4)) {
                List<Item> items = new ArrayList<>(List.of(new Item(sent.fixed(1), 0, "", new byte[0])));
                pair.messages(10).stream()
                        .map(Item::read)
                        .filter(item -> item.stream() == sent.fixed(1))
                        .forEach(items::add);
                for (Item item : items) {
                    String denial = random.nextInt(20) == 0 ? "denied" : "";
                    Call call = new Call(group.name, peer.name, history, pair.fixed(2), item, sent.number(3), denial);
                    parcels.add(new Parcel(call, null));
                }
            }
            return parcels;
        }

        private void post(Parcel parcel) {
            inFlight.add(parcel);
            everSent.add(parcel);
        }

        private void deliverAny() {
            if (everSent.isEmpty()) {
                return;
            }
            Parcel parcel = inFlight.isEmpty() || random.nextInt(4) == 0
                    ? everSent.get(random.nextInt(everSent.size()))
                    : inFlight.remove(random.nextInt(4) == 0 ? random.nextInt(inFlight.size()) : 0);
            Driver driver = group(parcel.receiver()).driver;
            boolean isFailed = random.nextInt(8) == 0;
            boolean isRolledBack = random.nextInt(8) == 0;
            long point = driver.sequence;
            long digest = driver.digest();
            if (isRolledBack) {
                driver.revertible().mark(point);
            }
            Driver.Output output = isFailed ? driver.failInput(parcel.input()) : driver.submit(parcel.input());
            if (isRolledBack) {
                driver.revertible().revertTo(point);
                driver.revertible().forgetBefore(point + 1);
                assertThat(driver.digest()).as("after a rollback").isEqualTo(digest);
            } else if (parcel.receipt() == null) {
                post(replyTo(parcel, output));
            }
        }

        private void carryAll(Group group, Group peer) {
            var unused = peer.read(group, false); // founds it
            for (Parcel parcel : pickUp(group, peer)) {
                Parcel reply = replyTo(parcel, peer.driver.submit(parcel.input()));
                group.driver.submit(reply.input());
                everSent.addAll(List.of(parcel, reply));
            }
        }

        private Parcel replyTo(Parcel call, Driver.Output output) {
            assertThat(output.reply().code()).as(output.reply().message()).isNull();
            return new Parcel(call.call(), Receipt.read(Fields.of(output.reply().response())));
        }

        /** Looks the outcomes up in the receiver's books, in case they are forgotten. */
        private void resolve(Group group, Group peer) {
            Fields pair = group.read(peer, true);
            for (Fields unresolved : pair == null ? List.<Fields>of() : pair.messages(11)) {
                Item item = Item.read(unresolved.message(1));
                String id =
                        Fields.of(item.request()).string(Note.TEXT_FIELD_NUMBER).split(" ", -1)[2];
                assertThat(hasRestores || unresolved.has(2))
                        .as("the outcome is known")
                        .isTrue();
                EncodedOutcome outcome = peer.booked("credited", group).contains(Long.valueOf(id))
                        ? EncodedOutcome.ok(note(id).toByteArray())
                        : EncodedOutcome.rejected(Code.NOT_FOUND, "");
                FieldWriter request = new FieldWriter()
                        .string(1, peer.name)
                        .fixed(2, item.stream())
                        .number(3, item.number())
                        .element(4, outcome.encode());
                assertThat(group.submit("$Resolve", request).code()).isNull();
            }
        }

        /** Continues one side. */
        private void resume(Group group, Group peer) {
            group.submit(
                    "$Continue",
                    new FieldWriter()
                            .string(1, peer.name)
                            .fixed(2, group.history())
                            .fixed(3, peer.history()));
        }

        private void restart(Group group) throws IOException {
            long digest = group.driver.digest();
            group.driver.restore(group.driver.snapshot());
            assertThat(group.driver.digest()).as("after a restart").isEqualTo(digest);
        }

        /** The backup stays, so it may be restored again. Later ones are part of the lost history. */
        private void restore(Group group) throws IOException {
            Set<Long> paid = bookedWithAll(group, "paid");
            Set<Long> credited = bookedWithAll(group, "credited");
            int kept = Math.max(1, group.backups.size() - random.nextInt(3));
            group.backups.subList(kept, group.backups.size()).clear();
            group.driver.restore(group.backups.get(kept - 1));
            group.driver.machine.onHistoryLost(nowNanos / 1_000);
            paid.removeAll(bookedWithAll(group, "paid"));
            credited.removeAll(bookedWithAll(group, "credited"));
            lostPayments.addAll(paid);
            lostCredits.addAll(credited);
        }

        private Set<Long> bookedWithAll(Group group, String kind) {
            Set<Long> ids = new HashSet<>();
            groups.values().forEach(peer -> ids.addAll(group.booked(kind, peer)));
            return ids;
        }

        private boolean isSettled() {
            return groups.values().stream()
                    .flatMap(group -> group.outbox(new FieldWriter()).messages(3).stream())
                    .allMatch(pair -> pair.number(6) + pair.number(9) == 0);
        }

        private Group anyGroup() {
            return group(NAMES.get(random.nextInt(NAMES.size())));
        }

        private Group group(String name) {
            return Objects.requireNonNull(groups.get(name));
        }
    }

    private static long sum(List<Long> amounts) {
        return amounts.stream().mapToLong(Long::longValue).sum();
    }
}
