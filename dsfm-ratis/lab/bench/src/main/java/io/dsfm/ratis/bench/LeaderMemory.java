package io.dsfm.ratis.bench;

import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.jspecify.annotations.Nullable;

/**
 * Measures another JVM's heap allocation by attaching to it over JMX, so all systems are measured the same way without
 * instrumentation. It misses threads that have exited, and the JVM's internal allocations.
 *
 * <p>Threading: one thread.
 */
public final class LeaderMemory implements AutoCloseable {

    /** Returned if the JVM cannot be queried. */
    public static final long UNKNOWN = -1;

    private long process;
    private @Nullable JMXConnector connector;
    private @Nullable ThreadMXBean threads;

    /** The total bytes allocated by the JVM's live threads, or {@link #UNKNOWN}. */
    public long allocatedBytes(long processId) {
        try {
            ThreadMXBean bean = connected(processId);
            return Arrays.stream(bean.getThreadAllocatedBytes(bean.getAllThreadIds()))
                    .filter(bytes -> bytes > 0)
                    .sum();
        } catch (IOException | AttachNotSupportedException | RuntimeException e) {
            close(); // the JVM was killed or does not allow attaching
            return UNKNOWN;
        }
    }

    /** The difference between two readings, or {@link #UNKNOWN}. */
    public static long between(long before, long after) {
        return before == UNKNOWN || after == UNKNOWN || after < before ? UNKNOWN : after - before;
    }

    @SuppressWarnings("BanJNDI") // connects only to a child process
    private ThreadMXBean connected(long processId) throws IOException, AttachNotSupportedException {
        if (threads != null && process == processId) {
            return threads;
        }
        close();
        VirtualMachine machine = VirtualMachine.attach(Long.toString(processId));
        String address;
        try {
            address = machine.startLocalManagementAgent();
        } finally {
            machine.detach();
        }
        connector = JMXConnectorFactory.connect(new JMXServiceURL(address));
        threads = ManagementFactory.newPlatformMXBeanProxy(
                connector.getMBeanServerConnection(), ManagementFactory.THREAD_MXBEAN_NAME, ThreadMXBean.class);
        process = processId;
        return threads;
    }

    @Override
    public void close() {
        try {
            if (connector != null) {
                connector.close();
            }
        } catch (IOException e) {
            // The JVM has already exited.
        }
        connector = null;
        threads = null;
    }
}
