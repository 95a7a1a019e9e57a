package io.dsfm.maelstrom.harness.fault;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The faults that the nemesis can inject. */
public enum FaultKind {
    /** A network partition of a random shape. */
    PARTITION(Group.LINKS, false),
    /** SIGKILL to a minority, then a restart on the same data. */
    KILL(Group.PROCESSES, false),
    /** A power cut on one node, which loses its unsynced data. */
    POWER(Group.PROCESSES, true),
    /** SIGSTOP to a minority, then SIGCONT. */
    PAUSE(Group.PROCESSES, false),
    /** One node's clock jumps, and is later reset. */
    CLOCK(Group.CLOCKS, false),
    /** SIGKILL to all nodes simultaneously, then a restart on the same data. */
    RESTART_ALL(Group.PROCESSES, false),
    /** A power cut on all nodes simultaneously. */
    POWER_ALL(Group.PROCESSES, true),
    /** Extra latency on all links of one node. */
    SLOW_LINK(Group.LINKS, false),
    /** One node is repeatedly isolated and reconnected. */
    FLAPPING_LINK(Group.LINKS, false),
    /** One node's disk is temporarily full. */
    DISK_FULL(Group.DISKS, true),
    /** One node's fsyncs are slow. */
    DISK_SLOW(Group.DISKS, true),
    /** One node's fsyncs fail, and it loses unsynced data. */
    DISK_ERROR(Group.DISKS, true),
    /** SIGKILL to one node, then a restart with an empty disk. */
    DISK_LOST(Group.DISKS, false),
    /** A power cut during a slow fsync, which leaves a random subset of the unsynced sectors. */
    TORN_WRITE(Group.DISKS, true),
    /** SIGKILL to one node, then a bit flip in one of its files. */
    BIT_FLIP(Group.DISKS, false),
    /** Frequent and slow snapshots, and slow restores. They overlap all other faults of the test. */
    SNAPSHOT(Group.PROCESSES, false),
    /** A partition whose links are closed instead of silent. Killed nodes of the same test close their links too. */
    CLOSED_LINKS(Group.LINKS, false),
    /** All clients only read, and then the leader is cut off. Writes resume only on the other side. */
    ISOLATED_LEADER(Group.LINKS, false),
    /** Nodes are added, promoted, removed or replaced, while the test's other faults interrupt the change. */
    MEMBERSHIP(Group.MEMBERS, false);

    /** The component that a fault affects. */
    public enum Group {
        PROCESSES,
        LINKS,
        DISKS,
        CLOCKS,
        MEMBERS
    }

    private final Group group;
    private final boolean needsAgent;

    FaultKind(Group group, boolean needsAgent) {
        this.group = group;
        this.needsAgent = needsAgent;
    }

    public Group group() {
        return group;
    }

    public boolean needsAgent() {
        return needsAgent;
    }

    /** Whether it tests that acknowledged operations survive, so that it proves nothing before there are any. */
    boolean canLoseData() {
        return switch (this) {
            case KILL, POWER, RESTART_ALL, POWER_ALL, DISK_ERROR, DISK_LOST, TORN_WRITE, BIT_FLIP -> true;
            default -> false;
        };
    }

    /** The name on the command line. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Parses a list such as {@code kill,partition}, or {@code none}. */
    public static List<FaultKind> parseAll(String text) {
        if (text.isEmpty() || text.equals("none")) {
            return List.of();
        }
        return Arrays.stream(text.split(",", -1)).map(FaultKind::parse).toList();
    }

    private static FaultKind parse(String name) {
        for (FaultKind kind : values()) {
            if (kind.label().equals(name)) {
                return kind;
            }
        }
        String labels = Arrays.stream(values()).map(FaultKind::label).collect(Collectors.joining(", "));
        throw new IllegalArgumentException("unknown fault: name=" + name + ", accepted: none, " + labels);
    }
}
