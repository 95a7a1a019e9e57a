package io.dsfm.sample.matching.domain;

/**
 * A command object, for building and printing commands. Variants use {@link CommandDecoder} instead. Fields are not
 * validated here: an invalid command can be built, and the engine rejects it.
 */
public sealed interface Command
        permits AddSymbol,
                NewOrder,
                Cancel,
                Configure,
                SetState,
                Replace,
                MassCancel,
                ReplaceTotal,
                CancelFor,
                MassCancelFor,
                SetOperator {

    /** Encodes the command in the layout of the specification. */
    byte[] encode();
}
