package io.dsfm.ratis.faults.random;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Release;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.faults.Console;
import io.dsfm.ratis.faults.History;
import io.dsfm.ratis.faults.Journal;
import io.dsfm.ratis.faults.Nodes;
import io.dsfm.ratis.faults.Threads;
import io.dsfm.ratis.faults.random.Plan.Trait;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.Query;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.statemachine.Recipient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The load: an old session, a changing one and an impatient one, with keys, retries, timers, queries and subscriptions, as the plan enables them.
 *
 * <p>Threading: the load has its own thread; any thread may submit.
 */
final class Clients implements AutoCloseable {

    static final String ENDPOINT = "clients";

    /** The endpoint of a client that is away until its session has expired. */
    private static final String ABSENT = "absent";

    private static final Duration TICK = Duration.ofMillis(28);
    private static final Duration IDLE_TIME = Duration.ofMillis(200);
    private static final int IN_FLIGHT_MAX = 48;

    /** One client's deadlines pass at all stages of a failover, so that its "not executed" is put to the test. */
    private static final long IMPATIENT_MILLIS_MAX = 4_000;

    /** A run that takes longer is waiting for something, and gets a light load, to save CPU time. */
    private static final int FULL_LOAD_TICKS = 250;

    private static final int LIGHT_LOAD_DIVISOR = 5;
    private static final long OLD_CLIENT = 1;

    private record Keyed(byte[] input, SubmitOptions options, Result first) {}

    final History history = new History();
    final List<Subscriber> subscribers = new CopyOnWriteArrayList<>();

    private final Plan plan;
    private final Hosts hosts;
    private final Application application;
    private final Bugs bugs;
    private final Results results;
    private final Disturbances disturbances;
    private final Isolation isolation;
    private final Console console;
    private final Set<Long> closed = ConcurrentHashMap.newKeySet();
    private final Random random;
    private final List<GroupClient> opened = new CopyOnWriteArrayList<>();
    private final List<Keyed> keyed = new CopyOnWriteArrayList<>();
    private final Set<Long> ofOldClient = ConcurrentHashMap.newKeySet();
    private final AtomicLong lastId = new AtomicLong(OLD_CLIENT);
    private final AtomicLong replies = new AtomicLong();
    private final AtomicInteger inFlight = new AtomicInteger();
    private CompletableFuture<?> load = CompletableFuture.completedFuture(null);
    private volatile @Nullable Subscriber own;
    private volatile @Nullable String changedRetry;
    private volatile @Nullable GroupClient old;
    private volatile @Nullable GroupClient impatient;
    private volatile boolean isPaused;
    private volatile boolean isStopped;

    Clients(
            Plan plan,
            Hosts hosts,
            Application application,
            Bugs bugs,
            Results results,
            Disturbances disturbances,
            Isolation isolation) {
        this.isolation = isolation;
        this.plan = plan;
        this.hosts = hosts;
        this.application = application;
        this.bugs = bugs;
        this.results = results;
        this.disturbances = disturbances;
        this.console = new Console(hosts.transport("reader"));
        this.random = new Random(plan.seed());
    }

    static List<HostPort> addressesOf(List<String> nodes) {
        return nodes.stream().map(node -> Nodes.member(node).clientAddress()).toList();
    }

    GroupClient newClient() {
        return connect(lastId.incrementAndGet(), ENDPOINT);
    }

    /** Closes a client without waiting for its inputs in flight. */
    void dismiss(GroupClient client) {
        closed.add(client.clientId());
        Threads.start(client::close);
    }

    private GroupClient connect(long id, String endpoint) {
        ClientOptions options = ClientOptions.builder(addressesOf(hosts.all()))
                .clientId(id)
                .deadline(Duration.ofMinutes(5))
                .build();
        GroupClient client = GroupClient.connect(options, hosts.transport(endpoint));
        opened.add(client);
        return client;
    }

    /** Starts the load and the subscribers. */
    void start() {
        old = connect(OLD_CLIENT, ENDPOINT);
        impatient = newClient();
        boolean areSlow = plan.has(Trait.SLOW_SUBSCRIBERS);
        subscribeAtEachNode(areSlow);
        if (plan.has(Trait.PRIVATE_EVENTS)) {
            ResultFilter filter = ResultFilter.ALL.forRecipient(new Recipient("", OLD_CLIENT));
            own = new Subscriber(
                    "the private subscriber", hosts, hosts.all(), filter, areSlow, results, this::checkPrivate);
            subscribers.add(own);
        }
        load = CompletableFuture.runAsync(this::runLoad, Threads::start);
        if (plan.has(Trait.EXPIRY)) {
            Threads.start(this::outstaySession);
        }
    }

    /** Whether its session has expired or not, both inputs must get an outcome, and a true one. */
    private void outstaySession() {
        GroupClient client = connect(lastId.incrementAndGet(), ABSENT);
        Threads.await(Patience.BOUND, write(client, 0));
        write(client, 0);
        hosts.links().unplug(ABSENT);
        Patience.pace(Settings.EXPIRY.multipliedBy(2));
        hosts.links().plugIn(ABSENT);
        if (!isStopped) {
            write(client, 0);
        }
    }

    /** Starts a subscriber for each node. It begins there, and has the addresses of all others. */
    List<Subscriber> subscribeAtEachNode(boolean areSlow) {
        List<String> nodes = new ArrayList<>(hosts.supervised());
        List<Subscriber> started = new ArrayList<>();
        while (started.size() < nodes.size()) {
            started.add(Subscriber.ofAll("a subscriber that began at " + nodes.get(0), hosts, nodes, areSlow, results));
            Collections.rotate(nodes, -1);
        }
        subscribers.addAll(started);
        return started;
    }

    void unsubscribe(List<Subscriber> ended) {
        ended.forEach(Subscriber::close);
        subscribers.removeAll(ended);
    }

    private void checkPrivate(StreamResult result) {
        for (StreamResult.Event event : result.events()) {
            Call call = Call.in(ByteBuffer.wrap(event.payload()));
            if (call != null && !call.has(Call.SETS_TIMER) && !ofOldClient.contains(call.number())) {
                results.onBroken("a private subscriber got another client's event: sequence=" + result.sequence());
            }
        }
    }

    /** Returns the sequence that a subscriber must reach, given a committed one. */
    long goalOf(Subscriber subscriber, long committed, boolean isHistoryIntact) {
        if (!subscriber.equals(own)) {
            return committed;
        }
        return isHistoryIntact ? results.events.lastPrivateThrough(committed) : 0;
    }

    private void runLoad() {
        GroupClient changing = newClient();
        CompletableFuture<?> query = CompletableFuture.completedFuture(null);
        for (long tick = 1; !isStopped; tick++) {
            boolean isLight = tick > FULL_LOAD_TICKS;
            Patience.pace(TICK.multipliedBy(isLight ? LIGHT_LOAD_DIVISOR : 1));
            if (plan.has(Trait.NEW_SESSIONS) && tick % 40 == 0 && !isLight) {
                dismiss(changing);
                changing = newClient();
            }
            if (plan.has(Trait.QUERIES) && tick % 8 == 0 && query.isDone()) {
                query = readInBackground(tick);
            }
            if (plan.has(Trait.QUERIES) && tick % 16 == 4) {
                readAtEachLeader(tick);
            }
            if (inFlight.get() < IN_FLIGHT_MAX && !isPaused) {
                List.of(old, old, changing).forEach(client -> track(write(client, flag(Trait.PROBES, Call.PROBE))));
                if (tick % 4 == 2) {
                    writeImpatiently(random.nextLong(1, IMPATIENT_MILLIS_MAX));
                }
                if (!keyed.isEmpty() && tick % 10 == 0) {
                    track(
                            plan.has(Trait.EXPIRY)
                                    ? reuse(changing, keyed.remove(random.nextInt(keyed.size())))
                                    : retry(changing, keyed.get(random.nextInt(keyed.size()))));
                }
            }
        }
    }

    private CompletableFuture<?> readInBackground(long number) {
        long sentMillis = Patience.paceMillis();
        int flags = flag(Trait.PROBES, Call.PROBE) | flag(Trait.LARGE_OUTPUTS, Call.LARGE_OUTPUT);
        return read(old, number, flags).whenComplete((journal, failure) -> {
            if (failure != null && !isStopped && !plan.has(Trait.EXPIRY)) {
                disturbances.onQueryFailed(sentMillis, failure);
            }
        });
    }

    /** A client leaves a leader that is cut off, so only these queries show what that leader would answer. */
    private void readAtEachLeader(long number) {
        Query.Builder query = Query.newBuilder().setQuery(ByteString.copyFrom(application.query(number, 0)));
        for (String node : hosts.leaders()) {
            Query.Builder own = query.clone();
            Runnable onAnswer = plan.release() == NodeConfig.Release.LOCAL ? () -> {} : isolation.onQuery(node);
            read(
                    "a reader at " + node,
                    0,
                    () -> console.ask(node, id -> ClientFrame.newBuilder().setQuery(own.setCorrelationId(id)))
                            .thenApply(frame -> {
                                onAnswer.run();
                                return frame.getAnswer().getAnswer().toByteArray();
                            }));
        }
    }

    private void writeImpatiently(long deadlineMillis) {
        track(write(impatient, 0, SubmitOptions.DEFAULT.withDeadline(Duration.ofMillis(deadlineMillis))));
    }

    /** Runs a fault in the middle of a call. The deadlines of the inputs behind that call pass during the failover. */
    void strikeMidCall(Runnable fault) {
        track(write(old, Call.TAKES_LONG));
        for (long millis = Call.LONG_CALL.toMillis() / 3; millis < IMPATIENT_MILLIS_MAX; millis *= 2) {
            writeImpatiently(millis);
        }
        Patience.pace(Call.LONG_CALL.dividedBy(4));
        fault.run();
    }

    /** Runs a fault while no input is in flight, so that nothing but the check of its leadership holds back a leader's answer. */
    void strikeWhileIdle(Runnable fault) {
        isPaused = true;
        Threads.await(IDLE_TIME, () -> inFlight.get() == 0);
        fault.run();
        readAtEachLeader(0);
        Patience.pace(TICK);
        isPaused = false;
    }

    private void track(CompletableFuture<?> request) {
        inFlight.incrementAndGet();
        request.whenComplete((done, failure) -> inFlight.decrementAndGet());
    }

    private int flag(Trait trait, int flag) {
        return plan.has(trait) && random.nextInt(10) == 0 ? flag : 0;
    }

    /** Submits a new input. The future completes with its final result, also if the call has failed. */
    CompletableFuture<Result> write(GroupClient client, int givenFlags) {
        return write(client, givenFlags, null).whenComplete((result, failure) -> {
            if (failure != null && !closed.contains(client.clientId())) {
                disturbances.onInputFailed(failure instanceof CompletionException ? failure.getCause() : failure);
            }
        });
    }

    /** With options, the caller expects that the input may fail. */
    CompletableFuture<Result> write(GroupClient client, int givenFlags, @Nullable SubmitOptions options) {
        int flags = givenFlags
                | flag(Trait.TIMERS, Call.SETS_TIMER)
                | flag(Trait.PRIVATE_EVENTS, Call.HAS_PRIVATE_EVENT)
                | (givenFlags == 0 && random.nextInt(4) == 0 ? flag(Trait.LARGE_OUTPUTS, Call.LARGE_OUTPUT) : 0);
        AtomicReference<CompletableFuture<Result>> submitted = new AtomicReference<>();
        history.write(numbered -> {
            long number = ByteBuffer.wrap(numbered).getLong();
            Call call = new Call(number, flags, bugs.markOf(number), 0, 0);
            submitted.set((options == null ? submit(client, call) : client.submit(application.input(call), options))
                    .thenApply(result -> onResult(client, call, result)));
            // The history checks only the order. To it, a failed call has an unknown outcome.
            return submitted
                    .get()
                    .thenApply(result -> application.replyOf(result.reply()).orElseThrow())
                    .thenApply(reply -> new Journal.Reply(reply.number(), reply.place(), 1).bytes());
        });
        return submitted.get();
    }

    private CompletableFuture<Result> submit(GroupClient client, Call call) {
        byte[] input = application.input(call);
        if (client.clientId() == OLD_CLIENT) {
            ofOldClient.add(call.number());
        }
        if (!plan.has(Trait.KEYS) || call.number() % 10 != 0) {
            return plan.release() == NodeConfig.Release.LOCAL
                    ? client.submit(input, Release.LOCAL).settled()
                    : client.submit(input);
        }
        SubmitOptions options = SubmitOptions.DEFAULT.withIdempotencyKey("key-" + call.number());
        return client.submit(input, options).thenApply(first -> {
            keyed.add(new Keyed(input, options, first));
            return first;
        });
    }

    private Result onResult(GroupClient client, Call call, Result result) {
        results.onReply(result, "a reply");
        replies.incrementAndGet();
        if (!hasSucceeded(result)) {
            if (!Promise.mayFailCalls(plan.layout(), plan.bugs())) {
                results.onWrong("a call has failed, or its reply is garbled: sequence=" + result.sequence());
            }
            return result;
        }
        if (call.has(Call.SETS_TIMER)) {
            long deadlineNanos = result.timestampNanos() + call.timerDelay().toNanos();
            results.events.onTimerSet(call.number(), result.sequence(), deadlineNanos);
        }
        if (client.clientId() == OLD_CLIENT && call.has(Call.HAS_PRIVATE_EVENT)) {
            results.events.onPrivateEvent(result.sequence());
        }
        return result;
    }

    boolean hasSucceeded(Result result) {
        return application.replyOf(result.reply()).isPresent();
    }

    private CompletableFuture<?> retry(GroupClient client, Keyed call) {
        return client.submit(call.input, call.options).thenAccept(again -> {
            results.onReply(again, "a retry");
            if (again.sequence() != call.first.sequence()) {
                changedRetry =
                        "a retry was executed again: first=" + call.first.sequence() + ", again=" + again.sequence();
            }
        });
    }

    /** Submits another input under an earlier key. It must be refused until the key has expired. */
    private CompletableFuture<?> reuse(GroupClient client, Keyed call) {
        return write(client, 0, call.options).thenAccept(again -> {
            long ageNanos = again.timestampNanos() - call.first.timestampNanos();
            if (ageNanos < Settings.EXPIRY.toNanos()) {
                changedRetry =
                        "a key has expired early: first=" + call.first.sequence() + ", again=" + again.sequence();
            }
        });
    }

    /** A retry under an expired key would be executed again. */
    CompletableFuture<?> retryAll(GroupClient client) {
        if (plan.has(Trait.EXPIRY)) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.allOf(
                keyed.stream().map(call -> retry(client, call)).toArray(CompletableFuture<?>[]::new));
    }

    Optional<String> changedRetry() {
        return Optional.ofNullable(changedRetry);
    }

    /** Reads the journal. At {@code local}, the answer is provisional, and so is not checked. */
    CompletableFuture<List<Long>> read(GroupClient client, long number, int flags) {
        return read("a client", flags, () -> client.query(application.query(number, flags), Duration.ofSeconds(3)));
    }

    private CompletableFuture<List<Long>> read(String reader, int flags, Supplier<CompletableFuture<byte[]>> ask) {
        int paddingBytes = new Call(0, flags, 0, 0, 0).paddingBytes();
        Supplier<CompletableFuture<byte[]>> query = () ->
                ask.get().thenApply(application::decode).thenApply(answer -> withoutPadding(answer, paddingBytes));
        if (plan.release() == NodeConfig.Release.LOCAL) {
            return query.get().thenApply(Journal::numbersOf);
        }
        return history.read(reader, () -> query.get().thenApply(this::withoutError))
                .thenApply(journal -> {
                    results.onAnswer(journal, "the answer to " + reader);
                    return journal;
                });
    }

    /** A wrong answer may lack it. */
    private static byte[] withoutPadding(byte[] answer, int paddingBytes) {
        boolean isPadded = paddingBytes > 0
                && answer.length >= paddingBytes
                && ByteBuffer.wrap(answer).getLong() == 0;
        return isPadded ? Arrays.copyOfRange(answer, paddingBytes, answer.length) : answer;
    }

    private byte[] withoutError(byte[] answer) {
        int lastAt = answer.length - Long.BYTES;
        if (lastAt < 0 || ByteBuffer.wrap(answer).getLong(lastAt) > 0) {
            return answer;
        }
        results.onWrong("the answer to a query");
        return Arrays.copyOf(answer, lastAt);
    }

    long replies() {
        return replies.get();
    }

    /** Submits no more inputs. Those in flight continue. */
    void stopLoad() {
        isStopped = true;
        if (!Patience.await(Patience.BOUND, load::isDone)) {
            throw new AssertionError("the load hangs in a call of the client");
        }
        load.join(); // throws if the load has failed
    }

    @Override
    public void close() {
        subscribers.forEach(Subscriber::close);
        stopLoad();
        opened.forEach(this::dismiss);
        console.close();
    }
}
