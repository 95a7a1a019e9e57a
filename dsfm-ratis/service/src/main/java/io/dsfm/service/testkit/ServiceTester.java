package io.dsfm.service.testkit;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.dsfm.service.Code;
import io.dsfm.service.Keys;
import io.dsfm.service.Rejection;
import io.dsfm.service.Services;
import io.dsfm.service.Table;
import io.dsfm.service.runtime.ServiceProvider;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.wire.CallMessages.EncodedOutcome;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.Recipient;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * Runs a service without nodes, for example-based tests.
 *
 * <pre>{@code
 * try (ServiceTester ledger = ServiceTester.of(Ledger.class)) {
 *     OpenReply ann = ledger.call("Open", "{\"cents\": 500}");
 *     ledger.call("Hold", HoldRequest.newBuilder().setAccount(ann.getId()).setCents(100).setSeconds(60).build());
 *     ledger.advance(Duration.ofMinutes(1));
 *     assertEquals(1, ledger.events(HoldExpired.class).size());
 * }
 * }</pre>
 *
 * <p>Log time starts at 2024-01-01T00:00:00Z. It passes, timers fire, and new indexes are filled only in {@link #advance}.
 *
 * <p>Calls that the service sends to itself are delivered after each command and timer. Calls to other groups stay pending until
 * the test {@linkplain #reply replies}. A {@link GroupsTester} runs their receivers too.
 *
 * <p>Threading: one thread.
 *
 * <p>Failure: a rejected call throws {@link Rejection}. Any other exception from a handler becomes the cause of an
 * {@link AssertionError}. Either way the call is undone, and the tester stays usable.
 */
public final class ServiceTester implements AutoCloseable {

    private final ServiceDriver driver;
    private final Network network;
    private final CallPort port;
    private long clientId = 1;
    private String caller = "";

    /** Adds a group to a network. Without a name, it takes that of the application. */
    ServiceTester(Class<?> service, String engine, String name, Network network) {
        this.driver = new ServiceDriver((ServiceProvider) Services.variant(service, engine));
        this.network = network;
        this.port = network.add(name.isEmpty() ? driver.provider().application() : name, driver);
    }

    /**
     * Starts a service with empty tables on the heap.
     *
     * @throws IllegalArgumentException if the class is not a valid service
     */
    public static ServiceTester of(Class<?> service) {
        return of(service, "heap");
    }

    /** Starts a service on a storage engine, such as {@code disk}. Close the tester to delete the engine's files. */
    public static ServiceTester of(Class<?> service, String engine) {
        return new ServiceTester(service, engine, "", new Network());
    }

    /**
     * Calls a command or a query, and returns the response.
     *
     * @param method the name of the rpc, such as {@code Transfer}
     * @throws IllegalArgumentException if there is no such rpc, or if it takes another type
     */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public <R extends Message> R call(String method, Message request) {
        MethodDescriptor rpc = driver.provider().model().requireMethod(method);
        return (R) call(rpc, Calls.encode(rpc, request));
    }

    /** Like {@link #call(String, Message)}, with the request in JSON, as on the command line. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public <R extends Message> R call(String method, String json) {
        MethodDescriptor rpc = driver.provider().model().requireMethod(method);
        return (R) call(rpc, Calls.encode(driver.provider(), rpc, json));
    }

    /** Like {@link #call(String, Message)}, for use inside an expression. */
    public <R extends Message> R call(String method, Message request, Class<R> response) {
        return response.cast(this.<Message>call(method, request));
    }

    /** Like {@link #call(String, String)}, for use inside an expression. */
    public <R extends Message> R call(String method, String json, Class<R> response) {
        return response.cast(this.<Message>call(method, json));
    }

    private Message call(MethodDescriptor method, byte[] bytes) {
        network.requireRunning(port.name);
        if (!Schema.isQuery(method)) {
            network.clearEvents();
        }
        Reply reply = driver.call(method, bytes, clientId, caller);
        Code code = reply.code();
        if (code != null) {
            throw Rejection.withStackTrace(code, reply.message());
        }
        if (!Schema.isQuery(method)) {
            network.deliver();
        }
        return driver.parse(method.getOutputType(), reply.response());
    }

    /** The calls that this group has sent, and whose replies it has not handled, by receiver and oldest first. */
    public List<PendingCall> pendingCalls() {
        return network.pendingCalls().stream()
                .filter(call -> call.from().equals(port.name))
                .toList();
    }

    /**
     * Plays a group that is not in the test, and responds to the oldest pending call to it.
     *
     * @throws IllegalStateException if there is no such call
     */
    public ServiceTester reply(String group, Message response) {
        network.reply(port.name, group, EncodedOutcome.ok(response.toByteArray()));
        return this;
    }

    /** Like {@link #reply}, with a rejection. */
    public ServiceTester reject(String group, Code code, String message) {
        network.reply(port.name, group, EncodedOutcome.rejected(Objects.requireNonNull(code, "code"), message));
        return this;
    }

    CallPort port() {
        return port;
    }

    boolean hasMethod(String method) {
        return driver.provider().model().method(method) != null;
    }

    byte[] encode(String method, Message request) {
        return Calls.encode(driver.provider().model().requireMethod(method), request);
    }

    byte[] encode(String method, String json) {
        return Calls.encode(driver.provider(), driver.provider().model().requireMethod(method), json);
    }

    /** Sets the caller of later commands and queries, such as {@code token:ann}. The default is empty, or anonymous. */
    public ServiceTester caller(String name) {
        caller = Objects.requireNonNull(name, "name");
        return this;
    }

    /** Sets the client id of later commands, which must be positive. The default is 1. */
    public ServiceTester clientId(long id) {
        if (id < 1) {
            throw new IllegalArgumentException("client id out of range: id=" + id + ", accepted: 1 or more");
        }
        clientId = id;
        return this;
    }

    /** The log time. */
    public Instant now() {
        return network.now();
    }

    /** Lets time pass, and fires each timer at its deadline. A duration of zero fires the timers that are already due. */
    public ServiceTester advance(Duration duration) {
        network.advance(duration);
        return this;
    }

    /** The events of the last command, {@link #advance} or {@link #reply}, and of the calls that it has caused, in order. */
    public List<Message> events() {
        return driver.events();
    }

    /** The {@link #events()} of one type. */
    public <E extends Message> List<E> events(Class<E> type) {
        return driver.events().stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** The {@link #events()} that a subscriber without the right {@code follow} gets: those for this caller or for everybody. */
    public List<Message> eventsFor(String name) {
        return driver.eventsFor(Recipient.named(name));
    }

    /** The number of timers that are scheduled. */
    public int pendingTimers() {
        return driver.timerCount();
    }

    /**
     * Returns a read-only view of a table, which follows later calls, restarts and upgrades. The arguments are those of
     * {@link io.dsfm.service.State#table}.
     *
     * @throws IllegalArgumentException if the service does not declare such a table
     */
    @SuppressWarnings("unchecked")
    public <K, V extends Message> Table<K, V> table(String name, Keys<K> keys, V prototype) {
        var unused = driver.machine().reader().table(name, keys, prototype);
        return (Table<K, V>) Proxy.newProxyInstance(
                Table.class.getClassLoader(), new Class<?>[] {Table.class}, (proxy, method, arguments) -> {
                    try {
                        return method.invoke(driver.machine().reader().table(name, keys, prototype), arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /** Continues with a new instance, restored from a snapshot. Tables and timers survive, and fields do not. */
    public ServiceTester restart() {
        try {
            driver.replace(driver.provider());
        } catch (IOException e) {
            throw new AssertionError("the service cannot restore its own snapshot: " + e.getMessage(), e);
        }
        return this;
    }

    /**
     * Continues with another version of the service, earlier or later, and runs its migration.
     *
     * @throws IllegalArgumentException if a group would refuse the activation; the present version then continues
     */
    public ServiceTester upgrade(Class<?> service) {
        ServiceProvider next =
                (ServiceProvider) Services.variant(service, driver.provider().engine());
        if (!next.application().equals(driver.provider().application())) {
            throw new IllegalArgumentException("a different application: application=" + next.application()
                    + ", accepted: " + driver.provider().application());
        }
        if (next.specificationVersion() == driver.provider().specificationVersion()) {
            throw new IllegalArgumentException(service.getName() + " has the active version's number: version="
                    + next.specificationVersion() + "; give it another 'version' in @Service");
        }
        try {
            driver.replace(next);
        } catch (IOException e) {
            throw new IllegalArgumentException(service.getName() + " refuses the state: " + e.getMessage(), e);
        }
        return this;
    }

    @Override
    public void close() {
        driver.close();
    }
}
