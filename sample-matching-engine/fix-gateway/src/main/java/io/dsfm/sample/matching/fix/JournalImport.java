package io.dsfm.sample.matching.fix;

import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.sample.matching.domain.EventType;
import io.dsfm.sample.matching.fix.legacy.Journal;
import io.dsfm.sample.matching.fix.legacy.Order;
import io.dsfm.sample.matching.fix.legacy.Outbox;
import io.dsfm.sample.matching.fix.legacy.State;
import io.dsfm.sample.matching.fix.legacy.Trader;
import io.dsfm.sample.matching.orderentry.EntryInput;
import io.dsfm.sample.matching.orderentry.FixText;
import io.dsfm.sample.matching.orderentry.Grant;
import io.dsfm.sample.matching.orderentry.Outcome;
import io.dsfm.sample.matching.orderentry.Outcome.Status;
import io.dsfm.sample.matching.orderentry.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves the journal of a DSFM 1.2 gateway into the group, once. An interrupted import starts again with its trader. */
final class JournalImport {

    private static final Logger LOG = LoggerFactory.getLogger(JournalImport.class);

    /** The fields that the session adds: BeginString, BodyLength and CheckSum. */
    private static final Pattern FRAME = Pattern.compile("(8|9|10)=.*");

    private static final Duration STREAM_TIMEOUT = Duration.ofSeconds(1);
    private static final int MAX_IDLE_ROUNDS = 5;

    private final Path file;
    private final GroupLink link;
    private final Grant grant;
    /** The sessions of the traders that the group has, by caller. */
    private final Map<String, Outbox> imported = new HashMap<>();

    private long nextStep;

    private JournalImport(Path file, GroupLink link, Grant grant) {
        this.file = file;
        this.link = link;
        this.grant = grant;
    }

    /** Does nothing if there is no journal. */
    static JournalImport run(Path file, GroupLink link, Grant grant) throws InterruptedException {
        JournalImport journal = new JournalImport(file, link, grant);
        if (Files.exists(file)) {
            State state = journal.read();
            for (Map.Entry<String, Trader> trader : state.traders().entrySet()) {
                System.out.println("fix-gateway: imports " + trader.getKey() + " from the journal");
                journal.importTrader(
                        trader.getKey(), trader.getValue(), state.position().nextSequence());
            }
        }
        return journal;
    }

    boolean hasImported() {
        return !imported.isEmpty();
    }

    /** Continues the FIX sessions, and puts the journal aside. The sessions must be attached, and the port closed. */
    void finish(Sessions sessions) throws IOException {
        imported.forEach((caller, outbox) -> {
            FixSession session = sessions.of(caller);
            if (session != null && session.account.day().isSameDay(outbox.resetMillis(), System.currentTimeMillis())) {
                long sentEnd = outbox.nextToConfirm() + outbox.unconfirmed().size();
                session.store.seed(
                        outbox.nextSenderSequence(), outbox.nextTargetSequence(), outbox.resendable(), sentEnd);
            }
        });
        if (Files.exists(file)) {
            Files.move(file, file.resolveSibling("journal.imported"), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private State read() {
        try {
            return Journal.read(file);
        } catch (IOException e) {
            throw failed(String.valueOf(e.getMessage()));
        }
    }

    private void importTrader(String caller, Trader trader, long firstUnseenResult) throws InterruptedException {
        nextStep = 0;
        Status status = link.await(
                        submit(caller, new Step.StartImport(trader.outbox().nextToConfirm())))
                .status();
        if (status == Status.IMPORTED) {
            LOG.info("a trader has been imported before, and must reset its sequence numbers: caller={}", caller);
        } else if (status == Status.NOT_PERMITTED && trader.live().isEmpty()) {
            LOG.warn("may not act for a trader, so its ClOrdIDs and reports stay in the journal: caller={}", caller);
        } else {
            requireDone(caller, status);
            submitAll(caller, stepsOf(trader));
            catchUp(caller, firstUnseenResult);
            imported.put(caller, trader.outbox());
        }
    }

    private static List<Step> stepsOf(Trader trader) {
        List<Step> steps = new ArrayList<>();
        IdentityHashMap<Order, Long> idsOfRejected = new IdentityHashMap<>();
        trader.clOrdIds().uses().forEach((clOrdId, order) -> {
            if (order == null) {
                steps.add(new Step.ImportName(clOrdId, null));
            } else {
                long id =
                        order.id() != 0 ? order.id() : idsOfRejected.computeIfAbsent(order, key -> -1L - steps.size());
                steps.add(new Step.ImportName(clOrdId, order.toCurrent(id)));
            }
        });
        Stream.concat(trader.outbox().unconfirmed().stream(), trader.outbox().unsent().stream())
                .map(report -> FixText.fieldsOf(report)
                        .filter(FRAME.asMatchPredicate().negate())
                        .map(field -> field + FixText.SEPARATOR)
                        .collect(Collectors.joining()))
                .forEach(report -> steps.add(new Step.ImportReport(report)));
        return steps;
    }

    /** The trader's orders may have traded since the old gateway stopped, and may still do so. */
    private void catchUp(String caller, long firstUnseenResult) throws InterruptedException {
        if (tryFinish(caller)) {
            return;
        }
        try (ResultStream stream =
                link.openStream(firstUnseenResult, EventType.OWN_FILL, EventType.CANCELLED, EventType.REPLACED)) {
            int idleRounds = 0;
            do {
                List<Step> events = eventsOf(caller, stream);
                idleRounds = events.isEmpty() ? idleRounds + 1 : 0;
                if (idleRounds == MAX_IDLE_ROUNDS) {
                    throw failed("it does not have the open orders of " + caller + " that the group has");
                }
                submitAll(caller, events);
            } while (!tryFinish(caller));
        } catch (StreamEndedException e) {
            throw failed("the fills of " + caller + " since then are not available: " + e.getMessage());
        }
    }

    /** Reads the stream up to the present. */
    private List<Step> eventsOf(String caller, ResultStream stream) throws InterruptedException {
        List<Step> events = new ArrayList<>();
        long end = link.lastSequence();
        while (stream.nextSequence() <= end && !link.isLost()) {
            StreamResult result = stream.take(STREAM_TIMEOUT);
            for (StreamResult.Event event : result == null ? List.<StreamResult.Event>of() : result.events()) {
                if (result != null && GroupLink.ownerOf(event).equals(caller)) {
                    events.add(new Step.ImportEvent(result.timestampNanos(), event.type(), event.payload()));
                }
            }
        }
        return events;
    }

    private boolean tryFinish(String caller) {
        Status status = link.await(submit(caller, new Step.FinishImport())).status();
        if (status != Status.UNKNOWN_ORDERS) {
            requireDone(caller, status);
        }
        return status == Status.DONE;
    }

    private void submitAll(String caller, List<Step> steps) {
        List<CompletableFuture<Outcome>> outcomes =
                steps.stream().map(step -> submit(caller, step)).toList();
        outcomes.forEach(outcome -> requireDone(caller, link.await(outcome).status()));
    }

    private CompletableFuture<Outcome> submit(String caller, Step step) {
        return link.submit(caller, new EntryInput.ForTrader(grant, nextStep++, step));
    }

    private void requireDone(String caller, Status status) {
        switch (status) {
            case DONE -> {}
            case OUT_OF_ORDER, UNKNOWN -> throw new LeaseLostException("the group has refused a part of the journal");
            case NOT_PERMITTED ->
                throw Exit.MISCONFIGURED.halt(
                        "may not act for a trader with open orders in the journal: caller=" + caller);
            case HELD, IN_USE -> throw failed("another gateway has served " + caller + " since then");
            default -> throw failed("the group has rejected the data of " + caller + " as " + status);
        }
    }

    private Error failed(String why) {
        return Exit.INCONSISTENT.halt("cannot import the journal " + file + ": " + why);
    }
}
