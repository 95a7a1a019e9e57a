package io.dsfm.export.soak;

import io.dsfm.ratis.support.process.SupervisedProcess;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;

/** A long-running {@code dsfm} process with an HTTP port: a node, the archiver or the mirror. */
final class Server {

    private static final int HTTP_TIMEOUT_MILLIS = 30_000;
    private static final long POLL_MILLIS = 1_000;

    private final String name;
    private final ProcessBuilder command;
    private final Path log;
    private final int httpPort;
    private SupervisedProcess process;

    /** Starts the process. */
    Server(String name, ProcessBuilder command, Path log, int httpPort) throws IOException {
        this.name = name;
        this.command = command;
        this.log = log;
        this.httpPort = httpPort;
        process = start(command, log);
    }

    /** Starts a process that is killed when this JVM exits, and appends its output to a file. */
    static SupervisedProcess start(ProcessBuilder command, Path log) throws IOException {
        SupervisedProcess started =
                SupervisedProcess.startPiped(command.redirectOutput(Redirect.appendTo(log.toFile())), log);
        started.killOnShutdown();
        return started;
    }

    String name() {
        return name;
    }

    SupervisedProcess process() {
        return process;
    }

    void kill() {
        process.kill();
        process.onExit().join();
    }

    /** Sends SIGKILL, and starts the process again. */
    void restart() throws IOException {
        kill();
        process = start(command, log);
    }

    void awaitReady() throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        while (!serves("/readyz")) {
            if (!process.isAlive() || System.nanoTime() - startNanos > Deployment.DEADLINE.toNanos()) {
                throw new IOException(name + " is not ready; see " + log);
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Requests a page, as a monitoring system would, and returns whether that succeeded. */
    boolean serves(String path) {
        try {
            HttpURLConnection connection = open(httpPort, path);
            connection.getInputStream().readAllBytes();
            connection.disconnect();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Prepares a request on a connection of its own. */
    static HttpURLConnection open(int port, String path) throws IOException {
        var connection = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
        connection.setConnectTimeout(HTTP_TIMEOUT_MILLIS);
        connection.setReadTimeout(HTTP_TIMEOUT_MILLIS);
        connection.setRequestProperty("Connection", "close");
        return connection;
    }
}
