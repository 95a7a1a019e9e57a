package io.dsfm.sample.matching.domain;

/** An operator's command that names a caller as an operator, or withdraws that. */
public record SetOperator(String caller, boolean isOperator) implements Command {

    @Override
    public byte[] encode() {
        CommandType type = isOperator ? CommandType.ADD_OPERATOR : CommandType.REMOVE_OPERATOR;
        return CallerName.message(type.code(), caller);
    }
}
