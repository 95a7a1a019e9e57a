package io.dsfm.sample.matching.domain;

/** An operator's command that cancels a whole order of any trader. */
public record CancelFor(OrderKey order) implements Command {

    @Override
    public byte[] encode() {
        byte[] bytes = new byte[CommandType.CANCEL_FOR.sizeBytes()];
        bytes[0] = CommandType.CANCEL_FOR.code();
        BigEndian.putLong(bytes, 8, order.orderId());
        BigEndian.putLong(bytes, 16, order.clientId());
        return bytes;
    }
}
