package io.dsfm.sample.matching.fix.legacy;

import java.io.Serializable;
import java.util.Collection;
import java.util.Map;

/** A FIX session. The unconfirmed reports, which have been sent, precede the unsent ones. */
public record Outbox(
        long resetMillis,
        int nextSenderSequence,
        int nextTargetSequence,
        long nextToConfirm,
        Map<Integer, String> resendable,
        Collection<String> unsent,
        Collection<String> unconfirmed)
        implements Serializable {}
