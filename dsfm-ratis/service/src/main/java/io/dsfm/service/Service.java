package io.dsfm.service;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a class that implements a Protobuf {@code service}. List the class in {@code META-INF/dsfm/services}, so that a
 * node finds it.
 *
 * <pre>{@code
 * @Service(application = "ledger", proto = LedgerProto.class, version = 1)
 * public final class Ledger {
 *     private final Table<Long, Account> accounts;
 *
 *     public Ledger(State state) {
 *         accounts = state.table("accounts", Keys.LONG, Account.getDefaultInstance());
 *     }
 *
 *     public TransferReply transfer(TransferRequest request, Context context) { ... }
 *
 *     public Account getAccount(GetAccountRequest request) { ... }
 * }
 * }</pre>
 *
 * <p>The class has a public constructor that takes a {@link State}, and one public method, the <em>handler</em>, for each
 * rpc. A handler has the rpc's name in lower camel case; append an underscore to a Java keyword. It takes the request and
 * optionally a {@link Context}, and returns the response. An rpc with {@code idempotency_level = NO_SIDE_EFFECTS} is a
 * <em>query</em>, which cannot write. Every other rpc is a <em>command</em>.
 *
 * <p>Threading: DSFM calls one handler of an object at a time. Handlers need no locks, and must not start threads. A long
 * query runs on an object of its own, beside other calls, so whatever static fields refer to must be thread-safe.
 *
 * <p>Determinism: keep all state in tables. Fields are not rolled back, and DSFM creates a new object whenever it restores
 * a snapshot. Take the time, ids and random numbers from the context, and do no I/O.
 *
 * <p>Failure: each call is a transaction. A {@link Rejection} undoes it. So does any other exception, which the node logs,
 * while the caller gets {@link Code#INTERNAL}. A call that recurses without end, exceeds {@link #timeLimitMillis} or
 * {@link #memoryBytes}, or gets a {@link VirtualMachineError}, even one that it catches, is aborted. So is a call that ends
 * with a {@link LinkageError} or an {@link java.io.IOError}. These limits only detect trouble, and an aborted execution has
 * no output. The group decides once whether the call fails with {@link Code#INTERNAL}, and records that in the log, which
 * every node and every replay follows.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Service {

    /** The application's name: 1 to 64 characters from {@code a-z}, {@code 0-9} and {@code -}. */
    String application();

    /** The outer class that {@code protoc} generates for the file that declares the service. */
    Class<?> proto();

    /**
     * The version, starting at 1. Increase it whenever any input could get a different output or leave different rows.
     * That includes a bug fix.
     */
    int version() default 1;

    /** The name of the {@code service}. Needed only if the file declares several. */
    String name() default "";

    /**
     * Distinguishes independent implementations of one application. With {@code "b"}, the variants are named
     * {@code b-heap} and {@code b-disk} instead of {@code heap} and {@code disk}.
     */
    String implementation() default "";

    /**
     * The maximum size of one call's response, events and timer changes, from 1 KiB to 16 MiB. A call that exceeds it is
     * rejected with {@link Code#RESOURCE_EXHAUSTED}. Changing it requires a new {@link #version}. A node before 1.2 also needs
     * a {@code limits.output-bytes} that is at least as large.
     */
    int outputBytes() default 256 * 1024;

    /**
     * The time that one call may take, from 1,000 ms to a day. If it is not set, the limit is 5 s. A call that exceeds it is
     * aborted, and the group decides whether it fails. Changing it needs no new {@link #version}.
     */
    long timeLimitMillis() default Long.MIN_VALUE;

    /**
     * The time limit in nanoseconds. It must be at least a million, and less than 1 s counts as 1 s.
     *
     * @deprecated set {@link #timeLimitMillis} instead
     */
    @Deprecated
    long steps() default 5_000_000_000L;

    /**
     * The memory that one call may keep, including the rows that it writes but not its garbage, at least 1 MiB. A call that
     * is seen to keep more, or an eighth of it while the heap is nearly full, is aborted, and the group decides whether it
     * fails. Changing it needs no new {@link #version}.
     */
    long memoryBytes() default 128 << 20;

    /**
     * How many {@linkplain Context#send(String, com.google.protobuf.Message) calls} to one group may be pending or unresolved,
     * at least 1. Beyond that, or beyond 64 MiB, {@code send} rejects, except in a reply handler. Changing it requires a new
     * {@link #version}.
     */
    int backlog() default 100_000;
}
