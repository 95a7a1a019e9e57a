package io.dsfm.ratis.harness.fault;

import java.io.IOException;

/** Heals an injected fault. */
@FunctionalInterface
public interface Healer {

    void heal() throws IOException, InterruptedException;
}
