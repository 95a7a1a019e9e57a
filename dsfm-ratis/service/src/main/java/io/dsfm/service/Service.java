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
 * <em>query</em>, which takes no context and cannot write. Every other rpc is a <em>command</em>.
 *
 * <p>Threading: DSFM calls one handler at a time. Handlers need no locks, and must not start threads.
 *
 * <p>Determinism: keep all state in tables. Fields are not rolled back, and DSFM creates a new object whenever it restores
 * a snapshot. Take the time, ids and random numbers from the context, and do no I/O.
 *
 * <p>Failure: each call is a transaction. A {@link Rejection} undoes it. So does any other exception, which the node logs,
 * while the caller gets {@link Code#INTERNAL}. The same happens to a call that recurses without end, or exceeds
 * {@link #steps} or {@link #memoryBytes}. Any other {@link VirtualMachineError}, a {@link LinkageError} or an
 * {@link java.io.IOError} may not occur on other nodes, and therefore stops the instance.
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
     * rejected with {@link Code#RESOURCE_EXHAUSTED}. Every node's {@code limits.output-bytes}, which has the same default,
     * must be at least as large, or the node does not start. Changing it requires a new {@link #version}.
     */
    int outputBytes() default 256 * 1024;

    /**
     * The work that one call may do, at least a million. A step is about one bytecode instruction, and the default takes up to
     * a few seconds. A call that exceeds it fails. Changing it requires a new {@link #version}.
     */
    long steps() default 5_000_000_000L;

    /**
     * The memory that one call may allocate, including its garbage and the rows that it writes, at least 1 MiB. A call that
     * exceeds it fails. Changing it requires a new {@link #version}.
     */
    long memoryBytes() default 128 << 20;
}
