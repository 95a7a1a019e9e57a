package io.dsfm.ratis.node.instance;

import java.io.File;
import java.lang.management.ManagementFactory;

/**
 * The file that a JVM writes after a fatal error. It tells a crash from {@code kill -9}.
 *
 * @param startMillis when the process started, because a container's processes have the same pid each time
 */
record CrashReport(long pid, long startMillis) {

    static final CrashReport OF_THIS_PROCESS = new CrashReport(
            ProcessHandle.current().pid(), ManagementFactory.getRuntimeMXBean().getStartTime());

    /** Looks in the working directory, and where the JVM writes if that is read-only. */
    boolean exists() {
        String name = "hs_err_pid" + pid + ".log";
        long writtenMillis = Math.max(new File(name).lastModified(), new File("/tmp", name).lastModified());
        return writtenMillis > 0 && writtenMillis >= startMillis; // 0 if there is none
    }
}
