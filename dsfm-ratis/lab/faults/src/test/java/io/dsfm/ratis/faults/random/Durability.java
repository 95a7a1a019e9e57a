package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.faults.random.Violation.Check;
import java.util.List;
import java.util.function.Consumer;

/** Checks that an input is on a majority's disks by the time that a client learns of it as committed. */
record Durability(Plan plan, Hosts hosts, Consumer<Violation> report) {

    /** A stream shows only committed results. A reply or an answer does so at {@code committed}. */
    void onShown(long number, boolean isStreamed, String source) {
        if (!isStreamed && plan.release() != Release.COMMITTED) {
            return;
        }
        List<String> holders = hosts.all().stream()
                .filter(node -> hosts.disk(node).durable.contains(number))
                .toList();
        if (holders.size() <= plan.voters() / 2) {
            report.accept(new Violation(
                    Check.DURABILITY,
                    source + " shows an input that is not on a majority's disks: input=" + number + ", disks="
                            + holders));
        }
    }
}
