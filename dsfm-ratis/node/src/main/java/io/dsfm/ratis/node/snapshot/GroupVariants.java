package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which variants the group runs. Members tell their leader, and the leader tells them.
 *
 * <p>Threading: any thread.
 */
final class GroupVariants {

    private final Execution execution;
    private final Map<String, List<String>> ofMembers = new ConcurrentHashMap<>();
    private volatile List<String> ofLeader = List.of();

    GroupVariants(Execution execution) {
        this.execution = execution;
    }

    /** Returns the names of this node's variants. */
    Set<String> own() {
        Set<String> variants = new TreeSet<>();
        for (Instance instance : execution.instances()) {
            variants.add(instance.provider().variant());
        }
        return variants;
    }

    /** Returns the names of this node's variants and, on the leader, of its members'. */
    Set<String> toReport() {
        Set<String> variants = own();
        ofMembers.values().forEach(variants::addAll);
        return variants;
    }

    /** Forgets the reports of removed members. */
    void onMembers(Collection<String> others) {
        ofMembers.keySet().retainAll(others);
    }

    void onMember(String node, List<String> variants) {
        ofMembers.put(node, variants);
    }

    void onLeader(List<String> variants) {
        ofLeader = variants;
        ofMembers.clear();
    }

    /** Whether the group is known to run more than one variant. */
    boolean areSeveral() {
        Set<String> variants = toReport();
        variants.addAll(ofLeader);
        Instance first = execution.instances().get(0);
        return variants.size() > 1
                || execution.instances().stream().anyMatch(each -> SnapshotWriters.differ(each, first));
    }
}
