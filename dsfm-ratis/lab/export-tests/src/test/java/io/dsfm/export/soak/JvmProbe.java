package io.dsfm.export.soak;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Measures another JVM through one JMX connection and Linux's {@code /proc}. */
final class JvmProbe {

    static final double MIB = 1 << 20;

    private final long pid;
    private final MBeanServerConnection jmx;

    /** The connection ends with the process. */
    @SuppressWarnings("BanJNDI") // the address is that of our own child process
    JvmProbe(long pid) throws IOException, AttachNotSupportedException {
        this.pid = pid;
        VirtualMachine machine = VirtualMachine.attach(Long.toString(pid));
        try {
            JMXServiceURL url = new JMXServiceURL(machine.startLocalManagementAgent());
            jmx = JMXConnectorFactory.connect(url, Map.of("jmx.remote.x.client.connection.check.period", 0L))
                    .getMBeanServerConnection();
        } finally {
            machine.detach();
        }
    }

    long pid() {
        return pid;
    }

    /**
     * Causes a full collection, and measures what is left.
     *
     * @param details receives the class histogram, the class loaders and the native memory summary, which show what has grown
     */
    Map<Metric, Double> measure(Path details) throws IOException, JMException {
        Path proc = Path.of("/proc/" + pid);
        Map<Metric, Double> values = new EnumMap<>(Metric.class);
        // First, because the collection closes files that were leaked.
        try (Stream<Path> files = Files.list(proc.resolve("fd"))) {
            values.put(Metric.OPEN_FILES, (double) files.count());
        }
        String histogram = diagnose("gcClassHistogram");
        String loaders = diagnose("vmClassloaderStats");
        String nativeMemory = diagnose("vmNativeMemory");
        Files.writeString(details, nativeMemory + loaders + histogram);

        String status = Files.readString(proc.resolve("status"));
        values.put(Metric.HEAP_MIB, find("(?m)^Total +\\d+ +(\\d+)", histogram) / MIB);
        double codeMib = find("Code \\(reserved=\\d+KB, committed=(\\d+)KB", nativeMemory) / 1024;
        values.put(Metric.NATIVE_MIB, find("VmRSS:\\s+(\\d+) kB", status) / 1024 - Deployment.HEAP_MIB - codeMib);
        values.put(Metric.THREADS, find("Threads:\\s+(\\d+)", status));
        values.put(Metric.CLASS_LOADERS, (double) loaders.lines()
                .filter(line -> line.startsWith("0x") && !line.contains("DelegatingClassLoader"))
                .count());
        values.put(Metric.CLASSES, (double) ManagementFactory.getPlatformMXBean(jmx, ClassLoadingMXBean.class)
                .getLoadedClassCount());
        values.put(
                Metric.METASPACE_MIB,
                bean("java.lang:type=MemoryPool,name=Metaspace", MemoryPoolMXBean.class)
                                .getUsage()
                                .getUsed()
                        / MIB);
        values.put(
                Metric.DIRECT_MIB,
                bean("java.nio:type=BufferPool,name=direct", BufferPoolMXBean.class)
                                .getMemoryUsed()
                        / MIB);
        return values;
    }

    private <T> T bean(String name, Class<T> type) throws IOException {
        return ManagementFactory.newPlatformMXBeanProxy(jmx, name, type);
    }

    /** Runs a command of {@code jcmd}. */
    private String diagnose(String operation) throws IOException, JMException {
        ObjectName commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
        return (String)
                jmx.invoke(commands, operation, new Object[] {new String[0]}, new String[] {String[].class.getName()});
    }

    private static double find(String pattern, String text) throws IOException {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        if (!matcher.find()) {
            throw new IOException("no match for " + pattern);
        }
        return Double.parseDouble(matcher.group(1));
    }
}
