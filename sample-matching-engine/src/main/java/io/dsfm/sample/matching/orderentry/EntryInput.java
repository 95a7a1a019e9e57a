package io.dsfm.sample.matching.orderentry;

import io.dsfm.sample.matching.domain.CallerName;
import java.nio.ByteBuffer;

/** An input for order entry. Its reply is an {@link Outcome}. */
public sealed interface EntryInput {

    byte[] encode();

    /**
     * Asks for the lease of the sender, a gateway. The outcome's value is the gateway's number.
     *
     * @param holder names the directory of the process
     * @param isRestart whether it replaces a live lease of the same holder
     */
    record Claim(String holder, long token, boolean isRestart) implements EntryInput {
        static final int CODE = 1;

        public Claim {
            FixText.requireValue(holder);
            Decoder.require(token != 0, "token");
        }

        @Override
        public byte[] encode() {
            return Encoder.message(CODE)
                    .text(holder)
                    .number(token)
                    .flag(isRestart)
                    .toBytes();
        }
    }

    record Renew(Grant grant) implements EntryInput {
        static final int CODE = 2;

        @Override
        public byte[] encode() {
            return grant.write(Encoder.message(CODE)).toBytes();
        }
    }

    record Release(Grant grant) implements EntryInput {
        static final int CODE = 3;

        @Override
        public byte[] encode() {
            return grant.write(Encoder.message(CODE)).toBytes();
        }
    }

    /**
     * A step that a gateway submits on behalf of a trader. The outcome's value is the number of the trader's next report.
     *
     * @param number counts the trader's steps from the last {@link Step.Attach} or {@link Step.StartImport}, which has 0
     */
    record ForTrader(Grant grant, long number, Step step) implements EntryInput {
        static final int CODE = 4;

        @Override
        public byte[] encode() {
            Encoder out = grant.write(Encoder.message(CODE)).number(number);
            StepCodec.write(step, out);
            return out.toBytes();
        }
    }

    /** An operator bars a trader and cancels its orders, or admits it again. */
    record Bar(String caller, boolean isBarred) implements EntryInput {
        static final int CODE = 5;

        public Bar {
            Decoder.require(CallerName.isValid(caller), "caller");
        }

        @Override
        public byte[] encode() {
            return Encoder.message(CODE).text(caller).flag(isBarred).toBytes();
        }
    }

    /** Whether an input, a query or an answer to either belongs to order entry. */
    static boolean isOrderEntry(ByteBuffer message) {
        return Decoder.isMessage(message);
    }

    /**
     * Decodes the buffer's remaining bytes without changing its position.
     *
     * @throws IllegalArgumentException if the bytes are not such an input
     */
    static EntryInput decode(ByteBuffer bytes) {
        Decoder in = new Decoder(bytes);
        EntryInput input = switch (in.code()) {
            case Claim.CODE -> new Claim(in.text(), in.number(), in.flag());
            case Renew.CODE -> new Renew(Grant.read(in));
            case Release.CODE -> new Release(Grant.read(in));
            case ForTrader.CODE -> new ForTrader(Grant.read(in), in.number(), StepCodec.read(in));
            case Bar.CODE -> new Bar(in.text(), in.flag());
            default -> throw Decoder.invalid("code");
        };
        return in.end(input);
    }
}
