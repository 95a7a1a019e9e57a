package io.dsfm.service.guard;

/** Says that a query was stopped because it is too long for the execution thread. It has not failed. */
public final class OverBudget extends RuntimeException {

    private static final long serialVersionUID = 1;

    OverBudget() {
        super("the query is too long for the execution thread", null, false, false);
    }
}
