package io.dsfm.statemachine;

/**
 * A client to which an event can be addressed. An authenticated client is identified by its {@linkplain
 * InputContext#caller() caller name}, whichever client id it uses. Only an anonymous client is identified by its client
 * id, because another client can take that id once the session has expired.
 *
 * <p>To notify a client later, store both the caller and the client id of its input.
 *
 * @param caller the authenticated name; empty for an anonymous client
 * @param clientId the id of an anonymous client; replaced by 0 if there is a caller
 */
public record Recipient(String caller, long clientId) {

    /** Has neither a name nor a client id, and so receives only the events for everybody. */
    public static final Recipient ANONYMOUS = new Recipient("", InputContext.NO_CLIENT);

    /** Drops the client id of an authenticated client. */
    public Recipient {
        clientId = caller.isEmpty() ? clientId : InputContext.NO_CLIENT;
    }

    /** Returns the authenticated client with this name, such as {@code token:ann} or {@code mail.example.org}. */
    public static Recipient named(String caller) {
        return new Recipient(caller, InputContext.NO_CLIENT);
    }

    /** Returns the sender of an input. */
    public static Recipient senderOf(InputContext context) {
        return new Recipient(context.caller(), context.clientId());
    }

    @Override
    public String toString() {
        return caller.isEmpty() ? "#" + clientId : caller;
    }
}
