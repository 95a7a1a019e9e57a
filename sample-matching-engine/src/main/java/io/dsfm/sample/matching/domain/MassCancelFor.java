package io.dsfm.sample.matching.domain;

/**
 * An operator's command that cancels the orders of one trader.
 *
 * @param symbolId the symbol, or {@link MassCancel#NO_SYMBOL} for all symbols
 */
public record MassCancelFor(long traderId, int symbolId) implements Command {

    @Override
    public byte[] encode() {
        byte[] bytes = new byte[CommandType.MASS_CANCEL_FOR.sizeBytes()];
        bytes[0] = CommandType.MASS_CANCEL_FOR.code();
        BigEndian.putInt(bytes, 4, symbolId);
        BigEndian.putLong(bytes, 8, traderId);
        return bytes;
    }
}
