package io.dsfm.sample.matching.fix;

import io.dsfm.ratis.config.ConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import quickfix.ConfigError;
import quickfix.DataDictionary;
import quickfix.DefaultMessageFactory;
import quickfix.RuntimeError;
import quickfix.SLF4JLogFactory;
import quickfix.SessionID;
import quickfix.SocketAcceptor;

/** The gateway's process. Its argument is the settings file, and {@link Exit} lists its exit codes. */
public final class FixGateway {

    private static final Logger LOG = LoggerFactory.getLogger(FixGateway.class);

    /** How long a graceful shutdown waits for the group to cancel orders. The next start finishes the rest. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    /** A task that may block. */
    interface Step {
        void run() throws Exception;
    }

    private final Settings settings;
    private final Journal journal;
    private final Map<SessionID, FixSession> sessions = new HashMap<>();

    private volatile boolean acceptsLogons;

    private FixGateway(Settings settings) throws IOException {
        this.settings = settings;
        journal = new Journal(settings.journalDirectory);
        journal.append(new Entry.Started());
        settings.accounts.forEach((id, account) -> sessions.put(id, new FixSession(account, journal)));
    }

    public static void main(String[] arguments) {
        if (arguments.length != 1) {
            throw Exit.MISCONFIGURED.halt("usage: FixGateway SETTINGS_FILE");
        }
        runOrHalt(() -> {
            try {
                new FixGateway(read(Path.of(arguments[0]))).start();
            } catch (ConfigError | IllegalArgumentException e) {
                throw Exit.MISCONFIGURED.halt("invalid settings: file=" + arguments[0] + ", " + e.getMessage());
            } catch (IOException | RuntimeError e) {
                throw Exit.FAILED.halt("cannot start: " + e.getMessage());
            }
        });
    }

    private static Settings read(Path file) throws ConfigError {
        try {
            return new Settings(file);
        } catch (ConfigException | IOException e) {
            throw new ConfigError(e.getMessage(), e);
        }
    }

    /** Takes the port before it touches the group, and admits traders only once it knows the state of their orders. */
    private void start() throws ConfigError, InterruptedException {
        SocketAcceptor acceptor = new SocketAcceptor(
                new FixAdapter(sessions, new RequestParser(settings.instruments, new DataDictionary("FIX44.xml"))),
                sessions::get,
                settings.fix,
                new SLF4JLogFactory(settings.fix),
                new DefaultMessageFactory());
        acceptor.setIoFilterChainBuilder(
                chain -> new LogonFilter(settings.accounts, () -> acceptsLogons).install(chain));
        acceptor.start();
        new GroupLink(settings, journal).start();
        repeat("reports", this::sendReports);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> runOrHalt(() -> stop(acceptor))));
        acceptsLogons = true;
        System.out.println("fix-gateway: accepts logons at "
                + acceptor.getAcceptorAddresses().values().stream().distinct().toList());
    }

    private void sendReports() throws InterruptedException {
        journal.awaitDurable(state -> sessions.values().stream()
                        .flatMap(session -> session.due(state).stream())
                        .toList())
                .forEach(Runnable::run);
    }

    private void stop(SocketAcceptor acceptor) throws InterruptedException {
        acceptsLogons = false;
        acceptor.stop();
        Thread drain = new Thread(() -> runOrHalt(() -> journal.await(state -> state.traders.values().stream()
                .allMatch(trader -> trader.inFlight().isEmpty()))));
        drain.start();
        drain.join(STOP_TIMEOUT.toMillis());
        if (drain.isAlive()) {
            LOG.warn("the group has not answered all commands, so orders may stay open until the next start");
        }
        synchronized (journal) {
            journal.compact(); // a changed gateway then has no entries to replay under other rules
            Runtime.getRuntime().halt(0);
        }
    }

    /** Runs the step again and again on a new thread. */
    static void repeat(String name, Step step) {
        Step loop = () -> {
            while (true) {
                step.run();
            }
        };
        new Thread(() -> runOrHalt(loop), "fix-" + name).start();
    }

    /** A gateway that has lost one of its threads must not go on taking orders. */
    static void runOrHalt(Step step) {
        try {
            step.run();
        } catch (Exception | Error e) {
            LOG.error("unexpected failure", e);
            throw Exit.FAILED.halt("unexpected failure: " + e);
        }
    }
}
