package io.dsfm.ratis.bench;

/**
 * The plain Ratis configuration to compare with.
 *
 * @param transport the transport between its servers
 * @param settings the settings of its servers
 * @param isMeasured false to measure only DSFM
 */
public record Baseline(PlainTransport transport, PlainSettings settings, boolean isMeasured) {

    /** Plain Ratis over gRPC, with the Ratis settings that DSFM nodes use. */
    public static final Baseline DEFAULT = new Baseline(PlainTransport.GRPC, PlainSettings.TUNED, true);
}
