package io.dsfm.ratis.variants;

import java.util.List;

/** The garbage collector of the node's own JVM. No race hides its pauses. */
enum NodeCollector {
    /** As {@code dsfm node} sets it up. */
    G1,
    ZGC;

    List<String> flags() {
        return switch (this) {
            case G1 ->
                List.of(
                        "-XX:+UseG1GC",
                        "-XX:MaxNewSize=32m",
                        "-XX:MaxTenuringThreshold=1",
                        "-XX:GCTimeRatio=1",
                        "-XX:+ExplicitGCInvokesConcurrent");
            case ZGC -> List.of("-XX:+UseZGC", "-Xms512m", "-XX:+AlwaysPreTouch");
        };
    }
}
