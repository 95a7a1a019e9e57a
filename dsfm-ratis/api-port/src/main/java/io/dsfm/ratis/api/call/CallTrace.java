package io.dsfm.ratis.api.call;

import io.dsfm.ratis.proto.InputTiming;

/**
 * Reports one call to its caller's trace. It holds no resources, so it need not be ended.
 *
 * <p>Threading: any thread, one at a time.
 */
public interface CallTrace {

    /** The leader's timing of the call's input has just arrived. */
    void onTiming(InputTiming timing);

    /** The call has been answered. Never throws. */
    void end(Answer answer);
}
