package io.dsfm.service;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the handler of one type of {@linkplain Context#schedule(java.time.Instant, com.google.protobuf.Message) timer}. The
 * method's name is free, and the {@link Context} is optional.
 *
 * <pre>{@code
 * @OnTimer
 * public void expire(ExpireHold timer, Context context) { ... }
 * }</pre>
 *
 * <p>The call is a transaction, like a command. If the handler throws, its changes are undone, and the timer does not fire
 * again. A version cannot be activated while timers are pending for which it has no handler.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface OnTimer {}
