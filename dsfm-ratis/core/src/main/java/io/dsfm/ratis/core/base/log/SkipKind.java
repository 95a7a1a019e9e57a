package io.dsfm.ratis.core.base.log;

import java.util.Arrays;

/** What takes the place of a call that is {@linkplain Skips skipped}. */
public enum SkipKind {
    /** The caller gets an error, and the sequence passes to the next input. Only earlier versions choose this. */
    SKIP("skip", InputBatchCodec.SKIP_INPUT),
    /** Like {@link #SKIP}, and every retry with the request's idempotency key gets the same error. */
    SKIP_WITH_KEY("skip-with-key", InputBatchCodec.SKIP_INPUT_WITH_KEY),
    /** The call has exceeded a limit. It keeps its sequence, and its result is the state machine's failure output. */
    FAIL("fail", InputBatchCodec.FAIL_INPUT),
    /**
     * The call is executed after all, and its output may have the largest size that any configuration allows. A raised limit
     * alone would come too late, since the log has it only after the call.
     */
    LIFT_OUTPUT_LIMIT("lift-output-limit", InputBatchCodec.LIFT_OUTPUT_LIMIT);

    /** In the file of skips, and between nodes. */
    final String word;
    /** The kind of input in a backup. */
    final byte code;

    SkipKind(String word, byte code) {
        this.word = word;
        this.code = code;
    }

    static boolean isCode(byte kind) {
        return Arrays.stream(values()).anyMatch(each -> each.code == kind);
    }
}
