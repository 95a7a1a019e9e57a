package io.dsfm.service;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the handler for the outcomes of the {@linkplain Context#send(String, com.google.protobuf.Message) sent} calls with one
 * type of request. The method's name is free, and the {@link Context} is optional.
 *
 * <pre>{@code
 * @OnReply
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
public @interface OnReply {}
