package io.dsfm.ratis.core.base.log;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The part of the replicated state that says which jar executes each version. It stays empty until the first deployed
 * jar is activated.
 *
 * <p>Invariants: a version keeps the jar of its first activation forever.
 *
 * @param active the version that the log last confirmed
 * @param previous the version that ran before it, or 0
 */
public record DeployedJars(Map<Integer, Use> versions, int active, int previous) {

    /** Stands for the jar of a version that each node's configuration supplies. */
    public static final long CONFIGURED = 0;

    public static final DeployedJars NONE = new DeployedJars(Map.of(), 0, 0);

    /** Starts a snapshot that has this part. The rest follows with its own format number. */
    public static final int SNAPSHOT_FORMAT = 100;

    /** A version's jar, by the fingerprint of its content, and the last entry that switched from or to the version. */
    public record Use(long jar, long index) {}

    public DeployedJars {
        versions = Collections.unmodifiableMap(new TreeMap<>(versions));
    }

    public long jarOf(int version) {
        Use use = versions.get(version);
        return use == null ? CONFIGURED : use.jar();
    }

    /** Whether the group knows this version with another jar. */
    public boolean conflicts(int version, long jar) {
        return jar != CONFIGURED && versions.containsKey(version) && jarOf(version) != jar;
    }

    /** Records the jars of an activation. Its new version counts as active only once {@link #running} confirms it. */
    public DeployedJars after(Input.Activate activate, long index) {
        if (versions.isEmpty() && activate.jar() == CONFIGURED) {
            return this;
        }
        Map<Integer, Use> next = new TreeMap<>(versions);
        next.put(activate.from(), new Use(jarOf(activate.from()), index));
        long jar = next.containsKey(activate.to()) ? jarOf(activate.to()) : activate.jar();
        next.put(activate.to(), new Use(jar, index));
        return new DeployedJars(next, active, previous).running(activate.from());
    }

    public DeployedJars running(int version) {
        return versions.isEmpty() || version == active ? this : new DeployedJars(versions, version, active);
    }

    /** Returns the index of the last activation, or 0. */
    public long lastIndex() {
        return versions.values().stream().mapToLong(Use::index).max().orElse(0);
    }

    /** Returns the versions that a rollback or a replay from this index needs. */
    public List<Integer> neededFrom(long index) {
        return versions.entrySet().stream()
                .filter(each -> each.getKey() == active
                        || each.getKey() == previous
                        || each.getValue().index() >= Math.min(index, lastIndex()))
                .map(Map.Entry::getKey)
                .toList();
    }

    public void writeTo(DataOutputStream out) throws IOException {
        if (versions.isEmpty()) {
            return;
        }
        out.writeInt(SNAPSHOT_FORMAT);
        out.writeInt(versions.size());
        for (Map.Entry<Integer, Use> each : versions.entrySet()) {
            out.writeInt(each.getKey());
            out.writeLong(each.getValue().jar());
            out.writeLong(each.getValue().index());
        }
        out.writeInt(active);
        out.writeInt(previous);
    }

    public static DeployedJars readFrom(DataInputStream in) throws IOException {
        Map<Integer, Use> versions = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            versions.put(in.readInt(), new Use(in.readLong(), in.readLong()));
        }
        return new DeployedJars(versions, in.readInt(), in.readInt());
    }
}
