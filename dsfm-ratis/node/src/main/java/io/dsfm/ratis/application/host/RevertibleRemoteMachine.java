package io.dsfm.ratis.application.host;

import io.dsfm.statemachine.Revertible;
import java.time.Duration;

/** The proxy for a remote state machine that supports rollback. */
final class RevertibleRemoteMachine extends RemoteMachine implements Revertible {

    RevertibleRemoteMachine(HostProcess process, Duration timeout) {
        super(process, timeout);
    }

    @Override
    public void mark(long point) {
        sendOneWay(MessageType.MARK, point);
    }

    @Override
    public void revertTo(long point) {
        sendOneWay(MessageType.REVERT, point);
    }

    @Override
    public void forgetBefore(long point) {
        sendOneWay(MessageType.FORGET, point);
    }
}
