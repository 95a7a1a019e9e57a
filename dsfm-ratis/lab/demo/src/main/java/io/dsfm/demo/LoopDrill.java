package io.dsfm.demo;

import io.dsfm.demo.report.DemoReport;
import io.dsfm.demo.tally.Amount;
import io.dsfm.demo.tally.Tally;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.service.Code;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * The second part of {@code --poison}: a service with one implementation gets a call that loops for ever, under load, and
 * the caller keeps retrying it. Every other call must get a total that excludes the failed calls.
 */
final class LoopDrill {

    private static final int CALLS = 5_000;
    private static final int PER_SECOND = 1_000;
    private static final int FIRST_POISON = 1_000;
    private static final int RETRY_EVERY = 200;
    private static final long POISON = -1;

    private record Call(long amount, long dueNanos, CompletableFuture<Answer> answer) {}

    private record Answer(Reply reply, long nanos) {
        static Answer of(Result result) {
            return new Answer(Reply.decode(ByteBuffer.wrap(result.reply())), System.nanoTime());
        }
    }

    private final List<String> events = new ArrayList<>();
    private final List<String> findings = new ArrayList<>();

    private LoopDrill() {}

    static DemoReport run(DemoContext context, DemoReport report) throws IOException, InterruptedException {
        context.progress()
                .event("starting a service with one implementation, whose handler loops on a negative amount");
        Path directory = Files.createDirectories(context.directory().resolve("service"));
        ClusterOptions options = DemoContext.service(Tally.class, directory);
        LoopDrill drill = new LoopDrill();
        try (LocalCluster cluster = LocalCluster.start(options);
                GroupClient client = GroupClient.connect(
                        new ClientOptions(cluster.clientAddresses(), options.group(), 1, CALLS, Scenario.TIMEOUT))) {
            cluster.awaitReady(Scenario.TIMEOUT);
            client.ready().join();
            context.progress().event("sending " + PER_SECOND + " calls per second, and the poison call among them");
            drill.judge(submit(client));
            drill.quoteLog(cluster.awaitLeader(Scenario.TIMEOUT).logFile());
            cluster.deaths().forEach(death -> drill.findings.add(death.toString()));
        } catch (CompletionException e) {
            drill.findings.add("the service stopped answering: " + e.getCause());
        }
        drill.events.forEach(context.progress()::event);
        return report.with(List.of(), drill.events, drill.findings);
    }

    private static List<Call> submit(GroupClient client) throws InterruptedException {
        List<Call> calls = new ArrayList<>();
        long startNanos = System.nanoTime();
        for (int i = 0; i < CALLS; i++) {
            long dueNanos = startNanos + TimeUnit.SECONDS.toNanos(i) / PER_SECOND;
            TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
            boolean isPoison = i >= FIRST_POISON && i % RETRY_EVERY == 0;
            long amount = isPoison ? POISON : i;
            byte[] request = Amount.newBuilder().setValue(amount).build().toByteArray();
            calls.add(new Call(
                    amount,
                    dueNanos,
                    client.submit(new Envelope("Add", request).encode()).thenApply(Answer::of)));
        }
        return calls;
    }

    private void judge(List<Call> calls) throws IOException {
        long total = 0;
        long longestNanos = 0;
        int failed = 0;
        int wrong = 0;
        for (Call call : calls) {
            Answer answer = call.answer().join();
            Reply reply = answer.reply();
            boolean isRight;
            if (call.amount() == POISON) {
                failed++;
                isRight = reply.code() == Code.INTERNAL;
            } else {
                total += call.amount();
                isRight = hasTotal(reply, total);
                longestNanos = Math.max(longestNanos, answer.nanos() - call.dueNanos());
            }
            if (!isRight) {
                wrong++;
            }
        }
        if (wrong > 0) {
            findings.add("the service with one implementation gave " + wrong + " wrong replies");
            return;
        }
        events.add("a service with one implementation survived an endless loop: the call and its " + (failed - 1)
                + " retries failed and were undone; the other " + (CALLS - failed)
                + " calls got the right total, after at most " + TimeUnit.NANOSECONDS.toMillis(longestNanos) + " ms");
    }

    private static boolean hasTotal(Reply reply, long total) throws IOException {
        boolean isSuccess = reply.code() == null;
        return isSuccess && Amount.parseFrom(reply.response()).getValue() == total;
    }

    /** Quotes the line that reports the aborted call, and the top frame of its stack trace. */
    private void quoteLog(Path log) throws IOException {
        List<String> lines = Files.readString(log)
                .lines()
                .dropWhile(line -> !line.contains("Aborted: "))
                .limit(2)
                .toList();
        if (lines.size() < 2) {
            findings.add("the leader's log does not name the endless loop: file=" + log);
        } else {
            events.add("the leader's log: " + lines.get(0).replaceAll(".*Aborted: |;.*", "") + ", "
                    + lines.get(1).strip().replaceFirst("at .*//", "at "));
        }
    }
}
