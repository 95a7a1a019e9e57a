package io.dsfm.service;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the handler for the outcomes of the {@linkplain Context#send(String, com.google.protobuf.Message) sent} calls of one
 * method. The {@link Context} is optional.
 *
 * <pre>{@code
 * @OnReply("Credit")
 * public void onCredit(CreditRequest request, Outcome<Account> outcome, Context context) { ... }
 * }</pre>
 *
 * <p>The handler runs once for each call, as a transaction of its own. If it throws, its changes are undone, and the call is
 * <em>unresolved</em> until an operator retries or drops it with {@code dsfm calls}. The outcome of a call that was sent without
 * a handler is dropped. A version cannot be activated while calls expect a handler that it lacks.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface OnReply {

    /** As a {@link #group}: every group that has no handler of its own. {@link Context#caller} tells them apart. */
    String ANY_GROUP = "*";

    /**
     * The rpc that was called. After a rename, also list the old name until its calls have drained.
     *
     * <p>The default is for services that predate this attribute: the rpc that the handler is named after, as in
     * {@code onCredit}, or else the only one that the service can be calling with the request's type. Sending that type to an
     * rpc without a handler then fails.
     */
    String[] value() default {};

    /** The group that was called, or {@link #ANY_GROUP}. The default is this group and the other shards of its service. */
    String group() default "";
}
