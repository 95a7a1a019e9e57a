package io.dsfm.ratis.node.instance;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;

/** Recognizes a thread that a debugger holds. That time counts against no limit, like a pause of the whole process. */
final class Breakpoints {
    private static final boolean HAS_DEBUG_AGENT = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .anyMatch(option -> option.contains("jdwp"));

    private Breakpoints() {}

    @SuppressWarnings("deprecation") // threadId() needs Java 19
    static boolean isHolding(Thread thread) {
        if (!HAS_DEBUG_AGENT) {
            return false;
        }
        ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.getId());
        return info != null && info.isSuspended();
    }
}
