package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.ticketing.IndexedTicketing;
import com.example.ticketing.Ticketing;
import com.example.ticketing.TicketingProto;
import com.example.ticketing.TicketingProto.Payment;
import com.example.ticketing.TicketingProto.PaymentRequested;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import io.dsfm.export.worker.Worker;
import io.dsfm.ratis.client.ClientToken;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.service.client.ServiceCodec;
import io.dsfm.system.TicketCallers.Reply;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a ticketing service on three node processes as its team would, while buyers compete for every seat. */
@Timeout(900)
@Tag("extended")
final class TicketingIT {

    private static final int SEATS = Integer.getInteger("dsfm.seats", 100_000);
    private static final int SECTIONS = 100;
    private static final List<String> BUYERS = List.of("ann", "bob", "cem");
    private static final int RUSH_PAUSE_MILLIS = 20;
    /** Until the deploy has ended, because its shadows must catch up with all sales at a low priority. */
    private static final int CALM_PAUSE_MILLIS = 100;

    private static final long SLOW_ORDER = 1;
    private static final long CANCELLED_ORDER = 2;
    private static final ServiceCodec CODEC = ServiceCodec.of(TicketingProto.class);
    private static final String SETTINGS = """

            deploy: on
            tokens: {issuer: login, audience: tickets, keys: login.pem}
            permissions:
              - {name: 'token:*', may: [submit, query]}
              - {name: 'token:support', may: [submit], methods: [Cancel]}
              - {name: 'token:payments', may: [submit, follow], methods: [Confirm]}
            """;

    /** What the buyers were told, by order id. */
    private final Map<Long, Reservation> reservations = new ConcurrentHashMap<>();
    /** The order ids that the bank has seen, by idempotency key. */
    private final Map<String, Long> charges = new ConcurrentHashMap<>();

    private final AtomicLong attempts = new AtomicLong();
    private final CountDownLatch salesEnd = new CountDownLatch(1);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> tasks = new ArrayList<>();

    @TempDir
    private Path directory;

    private LedgerProject project;
    private TicketCallers callers;
    private volatile int pauseMillis = CALM_PAUSE_MILLIS;

    private record Reservation(long seat, String buyer) {}

    @Test
    void sellsNoSeatTwiceThroughADeployALeaderKillAndARollback() throws Exception {
        Path first = ServiceJar.write(Ticketing.class, directory.resolve("ticketing-1.jar"));
        ServiceJar.write(IndexedTicketing.class, directory.resolve("ticketing-2.jar"));
        try (LedgerProject created = new LedgerProject(directory, Installation.home(), "ticketing", first)) {
            project = created;
            startNodes();
            loadSeats();
            dsfm("snapshot"); // or the deploy would compare the whole load
            Worker worker = startWorker();
            List<Future<Void>> buyers = BUYERS.stream()
                    .map(buyer -> threads.submit(() -> buy(buyer)))
                    .toList();
            tasks.addAll(buyers);
            awaitSales();
            cancelAsSupportOnly();

            assertThat(dsfm("deploy ../ticketing-2.jar --activate")).contains("the group runs version 2");
            pauseMillis = RUSH_PAUSE_MILLIS;
            killAndRestartLeader();
            await("the index is complete", () -> countSeats().status() == 200);
            assertThat(countSeats().body().get("seats").asInt()).isEqualTo(SEATS / SECTIONS);
            assertThat(dsfm("deploy --rollback")).contains("the group runs version 1");
            assertThat(countSeats().body().get("code").asText()).isEqualTo("unimplemented");
            awaitSales();
            requireConsistentDump();

            salesEnd.countDown();
            for (Future<Void> buyer : buyers) {
                buyer.get();
            }
            await("every order has reached the bank", () -> charges.size() >= reservations.size());
            await("every payment is confirmed", () -> worker.status().pending() == 0);
            worker.stop();
            requireAcknowledgedOrders();
        } finally {
            threads.shutdownNow();
        }
    }

    private void startNodes() throws Exception {
        callers = new TicketCallers(project.apiPorts());
        project.workspace().write("login.pem", callers.publicKey());
        for (int node : LedgerProject.NODES) {
            Files.writeString(file("n" + node + ".yaml"), SETTINGS, StandardOpenOption.APPEND);
            project.start(node);
        }
        project.awaitServing();
    }

    private void loadSeats() throws Exception {
        try (Writer csv = Files.newBufferedWriter(file("seats.csv"))) {
            csv.write("\uFEFFId;Section;Cents\r\n0;no price;0\r\n");
            for (int id = 1; id <= SEATS; id++) {
                csv.write(id + ";" + section(id) + ";4500\r\n");
            }
        }
        try (Program load = start("submit --file seats.csv AddSeat")) {
            assertThat(load.process().waitFor()).as(load.output()).isEqualTo(9);
            assertThat(load.output()).contains("accepted=" + SEATS + ", rejected=1");
        }
        assertThat(Files.readString(file("seats.csv.load/rejected.csv"))).contains("a seat must have a price");
    }

    private static String section(long seat) {
        return "Tribüne " + seat % SECTIONS;
    }

    private Worker startWorker() throws IOException {
        String[] nodes =
                LedgerProject.NODES.stream().map(project::clientAddress).toArray(String[]::new);
        Path token = Files.writeString(file("payments.token"), callers.sign("payments"));
        Worker worker = Worker.builder("payments", CODEC, PaymentRequested.class, this::charge)
                .build(
                        StreamOptions.builder(nodes)
                                .token(ClientToken.fromFile(token))
                                .build(),
                        directory);
        tasks.add(threads.submit(() -> {
            worker.run();
            return null;
        }));
        return worker;
    }

    /** A bank that loses some first replies, and does not answer for one order until the sales end. */
    private byte[] charge(PaymentRequested request, String key) throws IOException, InterruptedException {
        long order = request.getOrder();
        if (charges.put(key, order) == null && order % 7 == 0) {
            throw new IOException("the bank's reply was lost");
        }
        if (order == SLOW_ORDER) {
            salesEnd.await();
        }
        return CODEC.encode(
                "Confirm",
                Payment.newBuilder()
                        .setOrder(order)
                        .setApproved(isApproved(order))
                        .build());
    }

    private static boolean isApproved(long order) {
        return order % 5 != 0;
    }

    /** Each seat is requested four times. All buyers use the same idempotency keys, which must not mix. */
    private Void buy(String buyer) throws Exception {
        for (int call = 0; !salesEnd.await(pauseMillis, TimeUnit.MILLISECONDS); call++) {
            long seat = 1 + attempts.getAndIncrement() / 4;
            Reply reply = callers.call(buyer, "call-" + call, "Reserve", Map.of("seat", seat));
            if (reply.status() == 200) {
                assertThat(reservations.put(reply.body().get("id").asLong(), new Reservation(seat, "token:" + buyer)))
                        .isNull();
            } else {
                assertThat(reply.body().toString()).contains("the seat is not available");
            }
        }
        return null;
    }

    private void cancelAsSupportOnly() throws Exception {
        Map<String, Long> order = Map.of("order", CANCELLED_ORDER);
        await(
                "the order is paid",
                () -> dsfm("table get orders " + CANCELLED_ORDER).contains("SOLD"));
        assertThat(callers.call("", "cancel", "Cancel", order).status()).isEqualTo(401);
        assertThat(callers.call("ann", "cancel", "Cancel", order).status()).isEqualTo(403);

        String cancel = "submit --token-file support.token Cancel '{\"order\": " + CANCELLED_ORDER + "}'";
        Files.writeString(file("support.token"), callers.sign("support") + "AAAA");
        for (String command :
                List.of(cancel, "archive refused --token-file support.token", "bootstrap --token-file support.token")) {
            try (Program refused = start(command)) {
                assertThat(refused.process().waitFor()).as(refused.output()).isEqualTo(6);
                assertThat(refused.output()).contains("none of the issuer's keys has signed it");
            }
        }
        Files.writeString(file("support.token"), callers.sign("support") + "\r\n");
        dsfm(cancel);
    }

    private void killAndRestartLeader() throws Exception {
        int leader = project.awaitLeader();
        project.kill(leader);
        awaitSales();
        project.start(leader);
        project.awaitServing();
        project.transferLeadership(leader); // which needs the deployed jar, although its configuration is unchanged
    }

    private Reply countSeats() throws Exception {
        return callers.call("ann", "", "CountSeats", Map.of("section", section(7)));
    }

    /** Sales continue during the dump, so the two tables agree only if it is one view. */
    private void requireConsistentDump() throws Exception {
        assertThat(dump("seats orders > tables.jsonl")).contains("at sequence ");
        Map<Long, Long> bySeats = new HashMap<>();
        Map<Long, Long> byOrders = new HashMap<>();
        long seat = 0;
        try (MappingIterator<JsonNode> lines = read("tables.jsonl")) {
            while (lines.hasNext()) {
                JsonNode line = lines.next();
                JsonNode row = line.get("row");
                if (line.get("table").asText().equals("seats")) {
                    assertThat(row.get("id").asLong()).isEqualTo(++seat);
                    assertThat(row.get("section").asText()).isEqualTo(section(seat));
                    if (row.get("order").asLong() != 0) {
                        bySeats.put(seat, row.get("order").asLong());
                    }
                } else if (row.get("status").asText().matches("HELD|SOLD")) {
                    assertThat(byOrders.put(
                                    row.get("seat").asLong(), row.get("id").asLong()))
                            .as("another order for the seat of %s", row)
                            .isNull();
                }
            }
        }
        assertThat(seat).isEqualTo(SEATS);
        assertThat(bySeats).isNotEmpty().isEqualTo(byOrders);
    }

    /** The orders are exactly those that buyers were told of, each charged once and settled as the bank decided. */
    private void requireAcknowledgedOrders() throws Exception {
        dump("orders > orders.jsonl");
        Map<Long, Reservation> stored = new HashMap<>();
        List<Long> sold = new ArrayList<>();
        try (MappingIterator<JsonNode> lines = read("orders.jsonl")) {
            while (lines.hasNext()) {
                JsonNode order = lines.next().get("row");
                long id = order.get("id").asLong();
                String status = id == CANCELLED_ORDER ? "CANCELLED" : isApproved(id) ? "SOLD" : "DECLINED";
                assertThat(order.get("status").asText()).as("order %d", id).isEqualTo(status);
                stored.put(
                        id,
                        new Reservation(
                                order.get("seat").asLong(), order.get("buyer").asText()));
                if (status.equals("SOLD")) {
                    sold.add(order.get("seat").asLong());
                }
            }
        }
        assertThat(stored).isEqualTo(reservations);
        assertThat(sold).isNotEmpty().doesNotHaveDuplicates();
        assertThat(charges.values()).containsExactlyInAnyOrderElementsOf(reservations.keySet());
        System.out.println("attempts=" + attempts + ", orders=" + stored.size() + ", sold=" + sold.size());
    }

    private MappingIterator<JsonNode> read(String name) throws IOException {
        return TicketCallers.JSON
                .readerFor(JsonNode.class)
                .readValues(file(name).toFile());
    }

    private void awaitSales() throws Exception {
        int before = charges.size();
        await("more seats are sold", () -> charges.size() >= before + 20);
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        project.await(what, () -> {
            for (Future<?> task : tasks) {
                if (task.isDone()) {
                    task.get(); // throws the failure of a buyer or the worker
                }
            }
            return condition.call();
        });
    }

    /** Starts again if an election ends the dump's view, as the command advises. */
    private String dump(String arguments) throws Exception {
        String[] output = {""};
        await("a dump completes under one leader", () -> {
            try (Program dump = start("table dump " + arguments)) {
                int exitCode = dump.process().waitFor();
                output[0] = dump.output();
                System.out.println("$ dsfm table dump " + arguments + "\n" + output[0]);
                if (exitCode != 0) {
                    assertThat(output[0]).contains("the leader has changed; start again");
                }
                return exitCode == 0;
            }
        });
        return output[0];
    }

    private String dsfm(String arguments) throws Exception {
        String output = start(arguments).finish();
        System.out.println("$ dsfm " + arguments + "\n" + output);
        return output;
    }

    private Program start(String arguments) throws IOException {
        return project.shell("./dsfm " + arguments + " --config n1.yaml --deadline 2m");
    }

    private Path file(String name) {
        return project.workspace().directory().resolve(name);
    }
}
