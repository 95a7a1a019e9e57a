package io.dsfm.sample.matching.domain;

/**
 * Cancels the orders in a scope. Before version 4, it cancels at most {@link Limits#MAX_CANCELS_PER_INPUT}.
 *
 * @param symbolId the symbol, or {@link #NO_SYMBOL} for {@link CancelScope#OWN}
 */
public record MassCancel(CancelScope scope, int symbolId) implements Command {

    public static final int NO_SYMBOL = 0;

    @Override
    public byte[] encode() {
        byte[] bytes = new byte[CommandType.MASS_CANCEL.sizeBytes()];
        bytes[0] = CommandType.MASS_CANCEL.code();
        bytes[1] = scope.code();
        BigEndian.putInt(bytes, 4, symbolId);
        return bytes;
    }
}
