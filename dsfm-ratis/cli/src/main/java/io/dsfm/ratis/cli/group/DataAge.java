package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.proto.Status;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The age of the oldest data of one kind in a group, which is 0 for none, and the node that holds it. */
record DataAge(long millis, String node) {

    private static final String METRIC = "data.oldestMillis.";

    static Map<String, DataAge> byKind(List<NodeAnswer<Status>> answers) {
        Map<String, DataAge> oldest = new TreeMap<>();
        for (Status status : NodeAnswer.values(answers).toList()) {
            status.getMetricsMap().forEach((name, millis) -> {
                if (name.startsWith(METRIC)) {
                    DataAge age = new DataAge(millis.longValue(), status.getNode());
                    oldest.merge(name.substring(METRIC.length()), age, DataAge::older);
                }
            });
        }
        return oldest;
    }

    private DataAge older(DataAge other) {
        return millis >= other.millis ? this : other;
    }
}
