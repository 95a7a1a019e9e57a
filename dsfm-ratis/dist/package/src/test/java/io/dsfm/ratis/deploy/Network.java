package io.dsfm.ratis.deploy;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.archive.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * An isolated network of containers. Their machine is a namespace too, with the bridge and a name server. The machine
 * itself does not use that name server, like a Docker host. Nothing connects this network to the real one.
 *
 * <p>Threading: thread-safe.
 */
final class Network implements AutoCloseable {

    static final String MACHINE = "192.0.2.1";

    private static final String DOMAIN = "default.svc.cluster.local";
    private static final int PATIENCE_SECONDS = 180;
    private static final int POLL_MILLIS = 200;
    private static final int LOG_TAIL_CHARACTERS = 6_000;

    private final Path folder;
    private final Map<String, String> environment;
    private final List<Host> hosts = new CopyOnWriteArrayList<>();
    private final Map<String, String> records = new TreeMap<>();
    private final Thread cleanUp = new Thread(this::killAll);
    private final Host machine;
    private final Process nameServer;
    private int lastAddress = 9;

    /** Skips the test if the privilege or a program is missing. All hosts get {@code environment}. */
    Network(Path folder, Map<String, String> environment) throws Exception {
        require("unshare", "nsenter", "ip", "hostname", "dnsmasq", "curl");
        this.folder = folder;
        this.environment = environment;
        try {
            machine = host("machine", folder.resolve("volumes/machine"), "127.0.0.1", Map.of(), Map.of());
        } catch (IOException e) {
            throw new TestAbortedException("these tests must run as root: " + e.getMessage(), e);
        }
        Runtime.getRuntime().addShutdownHook(cleanUp);
        // Without a MAC of its own, a bridge borrows a port's. Unplugging that port would leave every ARP entry for it
        // stale.
        machine.output(
                "sh",
                "-ec",
                "ip link add name bridge0 address 02:00:00:00:00:01 up type bridge; ip address add $0/24 dev bridge0",
                MACHINE);
        Path names = Files.createFile(folder.resolve("names"));
        nameServer = machine.start(
                "dnsmasq",
                List.of(
                        "dnsmasq",
                        "--no-daemon",
                        "--conf-file=/dev/null",
                        "--no-resolv",
                        "--no-hosts",
                        "--local=/#/",
                        "--bind-interfaces",
                        "--listen-address=" + MACHINE,
                        "--addn-hosts=" + names));
        await("the name server has started", () -> machine.log("dnsmasq").contains("read " + names));
    }

    /** Skips the test unless all these programs are installed. */
    static void require(String... programs) throws Exception {
        for (String program : programs) {
            assumeTrue(
                    Programs.run(Path.of("."), Map.of(), List.of("sh", "-c", "command -v $0", program))
                            .isGood(),
                    "no " + program + " on the PATH; .ci/run installs it");
        }
    }

    static void await(String what, Callable<Boolean> condition) throws Exception {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (!condition.call()) {
            if (System.nanoTime() - endNanos > 0) {
                throw new AssertionError("timed out waiting until " + what);
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    Host machine() {
        return machine;
    }

    /** Returns an address that no container has had. */
    synchronized String newAddress() {
        return "192.0.2." + ++lastAddress;
    }

    /** The directory that containers of this name have as /var/lib/dsfm. */
    Path volume(String name) {
        return folder.resolve("volumes").resolve(name);
    }

    /** Creates a container. It gets the volume that earlier containers of this name had. */
    synchronized Host container(String name, String address, Map<String, String> files, Map<String, String> variables)
            throws Exception {
        Host host = host(name, volume(name), MACHINE, files, variables);
        String link = "veth" + host.pid();
        machine.output(
                "ip",
                "link",
                "add",
                "name",
                link,
                "up",
                "master",
                "bridge0",
                "type",
                "veth",
                "peer",
                "name",
                "eth0",
                "netns",
                "" + host.pid());
        // The same address gets the same MAC, so that no ARP entry is stale.
        String mac = "02:00:00:00:00:" + address.substring(address.lastIndexOf('.') + 1);
        host.output("sh", "-ec", "ip link set eth0 address $0 up; ip address add $1/24 dev eth0", mac, address);
        return host;
    }

    private Host host(
            String name, Path volume, String resolver, Map<String, String> files, Map<String, String> variables)
            throws IOException {
        Map<String, String> etc = new HashMap<>(files);
        etc.put("resolv.conf", "nameserver " + resolver + "\nsearch " + DOMAIN + "\noptions ndots:5\n");
        etc.put("nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n");
        etc.put("hosts", "127.0.0.1 localhost " + name + "\n");
        Path own = folder.resolve("hosts").resolve(hosts.size() + "-" + name);
        Map<String, String> all = new HashMap<>(environment);
        all.put("HOME", own.toString());
        all.putAll(variables);
        Host host = new Host(name, own, volume, etc, all);
        hosts.add(host);
        return host;
    }

    /** Removes a container as a power cut would: its connections are never closed or reset. */
    void unplug(Host host) throws Exception {
        host.output("ip", "link", "delete", "eth0");
        host.close();
    }

    /** Has the name server answer with this address from now on, whether or not it is correct. */
    synchronized void publish(String name, String address) throws Exception {
        records.put(name, address);
        Files.write(
                folder.resolve("names"),
                records.entrySet().stream()
                        .map(record -> record.getValue() + " " + record.getKey() + "." + DOMAIN)
                        .toList());
        int logged = machine.log("dnsmasq").length();
        machine.output("sh", "-c", "kill -HUP " + nameServer.pid());
        await("the name server has reloaded", () -> machine.log("dnsmasq").indexOf("read ", logged) >= 0);
    }

    private void killAll() {
        hosts.forEach(Host::close);
    }

    /** Kills all processes, and prints the end of each log for the test's report. */
    @Override
    public void close() throws IOException {
        killAll();
        Runtime.getRuntime().removeShutdownHook(cleanUp);
        try (Stream<Path> files = Files.walk(folder.resolve("hosts"), 2)) {
            for (Path log : files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList()) {
                String text = Files.readString(log);
                System.out.println(
                        "--- " + log + "\n" + text.substring(Math.max(0, text.length() - LOG_TAIL_CHARACTERS)));
            }
        }
    }
}
