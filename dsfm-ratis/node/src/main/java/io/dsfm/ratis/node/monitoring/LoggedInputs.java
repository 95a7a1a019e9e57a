package io.dsfm.ratis.node.monitoring;

import io.dsfm.ratis.application.version.OutputText;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.raft.LogReader;
import io.dsfm.statemachine.TextFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up inputs in the log, for people to read.
 *
 * <p>Threading: any thread that may block.
 */
record LoggedInputs(LogReader log) {

    private static final Logger LOG = LoggerFactory.getLogger(LoggedInputs.class);

    /**
     * Returns an input as one line; empty if the log no longer has it.
     *
     * @param clientId 0 for a timer
     * @param number the request number or timer id
     */
    String text(long index, long clientId, long number, TextFormat format) {
        if (clientId == 0) {
            return number == 0 ? "" : "timer " + number;
        }
        try {
            InputBatch batch = log.read(index);
            if (batch != null) {
                for (Input input : batch.inputs()) {
                    if (input instanceof Input.Submit submit
                            && submit.clientId() == clientId
                            && submit.requestNumber() == number) {
                        return OutputText.input(
                                ByteBuffer.wrap(batch.bytes(), submit.offset(), submit.length())
                                        .asReadOnlyBuffer(),
                                format);
                    }
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot read an input: index={}", index, e);
        }
        return "";
    }
}
