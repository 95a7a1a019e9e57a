package io.dsfm.sample.matching.fix;

import static java.util.Objects.requireNonNull;

import io.dsfm.sample.matching.fix.Sessions.Attachment;
import io.dsfm.sample.matching.orderentry.EntryInput;
import io.dsfm.sample.matching.orderentry.Grant;
import io.dsfm.sample.matching.orderentry.Instrument;
import io.dsfm.sample.matching.orderentry.Outcome.Status;
import io.dsfm.sample.matching.orderentry.Step;
import io.dsfm.sample.matching.orderentry.Ticks;
import io.dsfm.sample.matching.orderentry.WatchedTraders;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import quickfix.ConfigError;
import quickfix.DataDictionary;

/**
 * One turn as the gateway: it waits for the lease, takes over the traders, and serves them until the lease is lost.
 *
 * <p>Threading: the main thread, except for {@link #drain}.
 */
final class ActiveGateway implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ActiveGateway.class);

    /** How often a standby asks for the lease, and the sessions do what is due by time. */
    private static final Duration TICK = Duration.ofMillis(250);

    private static final int TICKS_BETWEEN_ATTACHES = 8;
    /** How long a graceful shutdown waits for the group to cancel orders. The next gateway finishes the rest. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final SettingsFile file;
    private final GatewayDirectory directory;
    private final DataDictionary dictionary;
    private final GroupLink link;
    private final Loop loop = new Loop();

    private volatile @Nullable Lease lease;
    private volatile @Nullable Sessions sessions;
    private volatile @Nullable FixPort port;
    private volatile boolean isStopping;
    private @Nullable ResultReader reader;

    ActiveGateway(SettingsFile file, GatewayDirectory directory, DataDictionary dictionary) {
        this.file = file;
        this.directory = directory;
        this.dictionary = dictionary;
        link = new GroupLink(file.latest());
    }

    /**
     * Throws {@link LeaseLostException} when the turn is over.
     *
     * @param isRestart whether any lease in this directory's name is that of an earlier turn or process, and may be replaced
     */
    void run(boolean isFirstTurn, boolean isRestart) throws ConfigError, IOException, InterruptedException {
        checkTicks(isFirstTurn);
        Grant grant = awaitLease(isRestart);
        JournalImport journal = JournalImport.run(directory.journal(), link, grant);
        checkTicks(journal.hasImported());
        Sessions traders = new Sessions(link, grant, directory, loop);
        sessions = traders;
        for (Settings.Account account : file.latest().accounts.values()) {
            traders.add(account);
        }
        attachAll(traders);
        disconnectOthers(traders, grant);
        journal.finish(traders);
        reader = new ResultReader(link, traders, loop, directory.position);
        reader.checkHistoryAtStart();
        link.pause(Duration.ZERO); // throws if that has ended the turn
        FixGateway.startThread("results", reader::run);
        FixPort opened = new FixPort(file.latest(), traders, dictionary);
        port = opened;
        opened.open();
        serve(traders, opened);
    }

    /**
     * With another tick, the orders in a book would stand for other prices than their owners were told. The group rejects such
     * orders, so a takeover goes ahead for the sake of cancels and other symbols.
     */
    private void checkTicks(boolean isStart) throws InterruptedException {
        Map<Integer, BigDecimal> ticks = Ticks.decode(link.ask(Ticks.query()));
        for (Instrument instrument : file.latest().instruments.values()) {
            BigDecimal tick = ticks.getOrDefault(instrument.id(), instrument.tickSize());
            if (tick.compareTo(instrument.tickSize()) != 0) {
                String problem = "the tick of " + instrument.symbol() + " is "
                        + instrument.tickSize().toPlainString() + ", accepted: " + tick.toPlainString()
                        + " until all orders in that symbol have ended";
                if (isStart) {
                    throw Exit.MISCONFIGURED.halt(problem);
                }
                LOG.warn("{}", problem);
            }
        }
    }

    private Grant awaitLease(boolean isRestart) throws ConfigError, IOException, InterruptedException {
        Lease claimed = Lease.tryClaim(link, directory.holder, isRestart);
        if (claimed == null) {
            System.out.println("fix-gateway: stands by while another gateway holds the lease");
        }
        while (claimed == null) {
            link.pause(TICK);
            if (file.refresh()) {
                FixPort.rehearse(file.latest());
            }
            claimed = Lease.tryClaim(link, directory.holder, isRestart);
        }
        lease = claimed;
        return claimed.grant;
    }

    private void attachAll(Sessions traders) throws InterruptedException {
        Attachment attachment = traders.attach();
        while (attachment == Attachment.TRY_AGAIN || attachment == Attachment.HELD && !traders.hasAttached()) {
            link.pause(TICK);
            attachment = traders.attach();
        }
        // In a venue that is already trading, one such trader must not stop the others.
        if (attachment == Attachment.UNKNOWN_ORDERS && !traders.haveLoggedOnBefore()) {
            throw Exit.INCONSISTENT.halt("a trader has open orders whose fills the group cannot report; start in the"
                    + " directory of the gateway that placed them, or have an operator cancel them");
        }
        if (attachment == Attachment.HELD) {
            // Two gateways that each have some of the traders would wait for each other.
            link.await(requireNonNull(lease).release());
            throw new LeaseLostException("a gateway with another certificate serves some of them");
        }
    }

    /** An Attach ends the trader's connection to the previous gateway, and so cancels its orders. */
    private void disconnectOthers(Sessions traders, Grant grant) throws InterruptedException {
        for (String caller : WatchedTraders.decode(link.ask(WatchedTraders.query()))) {
            if (traders.of(caller) != null) {
                continue;
            }
            Status status = attach(caller, grant);
            if (status == Status.DONE) {
                LOG.warn("has cancelled the orders of a connected trader that has no session here: caller={}", caller);
            } else {
                LOG.error(
                        "cannot cancel the orders of a connected trader that has no session here, so have an operator do it: caller={}, status={}",
                        caller,
                        status);
            }
        }
    }

    /** Waits out any refusal that may pass. */
    private Status attach(String caller, Grant grant) throws InterruptedException {
        while (true) {
            Status status = link.await(link.submit(caller, new EntryInput.ForTrader(grant, 0, new Step.Attach())))
                    .status();
            if (status != Status.OUT_OF_ORDER && status != Status.UNKNOWN) {
                return status;
            }
            link.pause(TICK);
        }
    }

    private void serve(Sessions traders, FixPort opened) throws InterruptedException, IOException {
        for (long ticks = 1; true; ticks++) {
            link.pause(TICK);
            if (isStopping) {
                continue;
            }
            link.await(loop.call(() -> traders.all().forEach(FixSession::tick)));
            if (file.refresh()) {
                addTraders(traders, opened);
                checkTicks(false);
            }
            if (ticks % TICKS_BETWEEN_ATTACHES == 0) {
                traders.attach();
            }
        }
    }

    private void addTraders(Sessions traders, FixPort opened) throws IOException {
        Settings settings = file.latest();
        List<Settings.Account> added = new ArrayList<>();
        for (Settings.Account account : settings.accounts.values()) {
            if (traders.contains(account.session())) {
                continue;
            }
            if (traders.of(account.caller()) != null || !opened.listensFor(account)) {
                LOG.warn("a new session needs a restart, for its caller or its port: session={}", account.session());
            } else {
                traders.add(account);
                added.add(account);
            }
        }
        traders.attach();
        for (Settings.Account account : added) {
            try {
                opened.add(account, settings);
                System.out.println("fix-gateway: added the session " + account.session());
            } catch (ConfigError e) {
                LOG.warn("a new session is invalid, so correct it and restart: {}", e.getMessage());
            }
        }
        LOG.info("has read the changed settings; all but new sessions take effect at the next start");
    }

    boolean isFenced() {
        return link.isFenced();
    }

    /** Logs the traders out, waits for the group to cancel their orders, and hands over to a standby. */
    void drain() throws InterruptedException {
        isStopping = true;
        FixPort opened = port;
        Sessions traders = sessions;
        Lease held = lease;
        Thread finishing = new Thread(() -> FixGateway.runOrHalt(() -> finish(traders, held)));
        if (opened != null) {
            opened.close(false);
        }
        finishing.start();
        finishing.join(STOP_TIMEOUT.toMillis());
        if (finishing.isAlive()) {
            LOG.warn("the group has not answered, so orders may stay open until the next gateway starts");
        }
    }

    private void finish(@Nullable Sessions traders, @Nullable Lease held) throws InterruptedException {
        try {
            AtomicBoolean isIdle = new AtomicBoolean(traders == null);
            while (traders != null && !isIdle.get()) {
                link.pause(TICK);
                link.await(loop.call(() -> isIdle.set(
                        traders.all().stream().map(FixSession::tryDrain).reduce(true, Boolean::logicalAnd))));
            }
            if (held != null) {
                link.await(held.release());
            }
        } catch (LeaseLostException e) {
            LOG.warn("stops without the lease, so the next gateway cancels the remaining orders: {}", e.getMessage());
        }
    }

    @Override
    public void close() {
        link.close();
        FixPort opened = port;
        if (opened != null) {
            opened.close(true);
        }
        FixGateway.runOrHalt(loop::close);
        Sessions traders = sessions;
        boolean isContradicted = reader != null && reader.isContradicted();
        if (traders != null) {
            traders.close(!isContradicted);
        }
        if (isContradicted) {
            directory.position.clear(); // last, so that a crash before the sessions are invalid repeats the finding
        }
    }
}
