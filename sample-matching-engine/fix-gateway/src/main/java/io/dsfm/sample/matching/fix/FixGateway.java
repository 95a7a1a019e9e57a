package io.dsfm.sample.matching.fix;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import quickfix.ConfigError;
import quickfix.DataDictionary;
import quickfix.RuntimeError;

/** The gateway's process. Its argument is the settings file, and {@link Exit} lists its exit codes. */
public final class FixGateway {

    private static final Logger LOG = LoggerFactory.getLogger(FixGateway.class);

    /** Between turns, so that two gateways that want the same traders do not keep each other out. */
    private static final long MAX_PAUSE_MILLIS = 1_000;

    /** A task that may block. */
    interface Task {
        void run() throws Exception;
    }

    private final SettingsFile settings;
    private final GatewayDirectory directory;
    private final DataDictionary dictionary = new DataDictionary("FIX44.xml");

    private volatile @Nullable ActiveGateway active;

    private FixGateway(Path file) throws ConfigError, IOException {
        settings = new SettingsFile(file);
        FixPort.rehearse(settings.latest());
        directory = new GatewayDirectory(settings.latest().directory);
    }

    public static void main(String[] arguments) {
        if (arguments.length != 1) {
            throw Exit.MISCONFIGURED.halt("usage: FixGateway SETTINGS_FILE");
        }
        runOrHalt(() -> {
            try {
                new FixGateway(Path.of(arguments[0])).run();
            } catch (ConfigError | IllegalArgumentException e) {
                throw Exit.MISCONFIGURED.halt("invalid settings: file=" + arguments[0] + ", " + e.getMessage());
            } catch (IOException | RuntimeError e) {
                throw Exit.FAILED.halt("cannot start: " + e.getMessage());
            }
        });
    }

    /** Alternates between standing by and serving. Nothing but the directory is kept from one turn to the next. */
    private void run() throws ConfigError, IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> runOrHalt(this::stop)));
        boolean isRestart = true;
        for (boolean isFirstTurn = true; true; isFirstTurn = false) {
            ActiveGateway gateway = new ActiveGateway(settings, directory, dictionary);
            active = gateway;
            try (gateway) {
                gateway.run(isFirstTurn, isRestart);
            } catch (LeaseLostException e) {
                LOG.warn("no longer serves the traders: {}", e.getMessage());
            }
            isRestart = !gateway.isFenced();
            Thread.sleep(ThreadLocalRandom.current().nextLong(MAX_PAUSE_MILLIS));
        }
    }

    private void stop() throws InterruptedException {
        ActiveGateway gateway = active;
        if (gateway != null) {
            gateway.drain();
        }
        Runtime.getRuntime().halt(0);
    }

    static void startThread(String name, Task task) {
        new Thread(() -> runOrHalt(task), "fix-" + name).start();
    }

    /** A gateway that has lost one of its threads must not keep taking orders. */
    static void runOrHalt(Task task) {
        try {
            task.run();
        } catch (Exception | Error e) {
            LOG.error("unexpected failure", e);
            throw Exit.FAILED.halt("unexpected failure: " + e);
        }
    }
}
