package io.dsfm.system;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * The sample ledger with a method for each way in which a handler can go wrong. Each call first makes a transfer, which a
 * failure must undo. Every timer loops. They are separate methods, because a node reduces the time limit of a method that keeps failing.
 */
final class PoisonedLedger {

    private static final long LIMIT_MILLIS = 1_000;
    /** Far above the limit. */
    private static final long SLOW_MILLIS = 4_000;

    private static final Map<String, String> CALLS = Map.ofEntries(
            Map.entry("Loop", "spin();"),
            Map.entry("LoopAgain", "spin();"),
            Map.entry("LoopWithKey", "spin();"),
            Map.entry("LoopLater", "context.schedule(Duration.ZERO, request);"),
            Map.entry("Recurse", "descend();"),
            Map.entry("CatchOverflow", "try { descend(); } catch (StackOverflowError e) { }"),
            Map.entry("CatchOutOfMemory", "try { huge(); } catch (OutOfMemoryError e) { }"),
            Map.entry("AllocateForever", "hoard();"),
            Map.entry("AllocateHugeArray", "huge();"),
            Map.entry("Exit", "System.exit(3);"),
            Map.entry("Hang", "new java.util.concurrent.Semaphore(0).acquireUninterruptibly();"),
            Map.entry("Crash", "segfault();"),
            Map.entry("SlowIfFlagged", "sleepIfFlagged();"));

    private static final Map<String, String> QUERIES = Map.of(
            "CrashingQuery", "segfault();",
            "Scan",
                    "while (account(request.getId()).getCents() >= 0) { java.util.concurrent.locks.LockSupport.parkNanos(1_000_000); }");

    private static final String HELPERS = """
            private static void spin() { while (true) { } }

            private static int descend() { return descend() + 1; }

            private static long[] huge() { return new long[Integer.MAX_VALUE - 8]; }

            private static void hoard() {
                java.util.List<byte[]> kept = new java.util.ArrayList<>();
                while (true) { kept.add(new byte[1 << 20]); }
            }

            private static void segfault() {
                try {
                    Class<?> unsafe = Class.forName("sun.misc.Unsafe");
                    java.lang.reflect.Field field = unsafe.getDeclaredField("theUnsafe");
                    field.setAccessible(true);
                    unsafe.getMethod("putAddress", long.class, long.class).invoke(field.get(null), 0L, 0L);
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException(e);
                }
            }

            private static void sleepIfFlagged() {
                try {
                    Thread.sleep(new java.io.File("%s").exists() ? %d : 0);
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            }
            """;

    private PoisonedLedger() {}

    /** Builds the jar, with a time limit of 1 s. {@code SlowIfFlagged} is far slower than that while the flag file exists. */
    static Path build(Path directory, Path flag) throws IOException, InterruptedException {
        StringBuilder rpcs = new StringBuilder("service Ledger {\n");
        StringBuilder methods = new StringBuilder(HELPERS.formatted(flag, SLOW_MILLIS));
        CALLS.forEach((name, statements) -> {
            rpcs.append("rpc %s(TransferRequest) returns (TransferReply);%n".formatted(name));
            methods.append("""
                    public TransferReply %s(TransferRequest request, Context context) {
                        TransferReply reply = transfer(request, context);
                        %s
                        return reply;
                    }
                    """.formatted(methodOf(name), statements));
        });
        QUERIES.forEach((name, statements) -> {
            rpcs.append("rpc %s(GetAccountRequest) returns (Account) { option idempotency_level = NO_SIDE_EFFECTS; }%n"
                    .formatted(name));
            methods.append("public Account %s(GetAccountRequest request) { %s return getAccount(request); }%n"
                    .formatted(methodOf(name), statements));
        });
        String inTimer = "        transfer(request, context);";
        return new LedgerJars(directory)
                .edited(
                        1,
                        proto -> proto.replace("service Ledger {", rpcs),
                        code -> code.replace("version = 1", "version = 1, timeLimitMillis = " + LIMIT_MILLIS)
                                .replace(inTimer, inTimer + "spin();")
                                .replace("public Ledger(", methods + "public Ledger("));
    }

    private static String methodOf(String rpc) {
        return Character.toLowerCase(rpc.charAt(0)) + rpc.substring(1);
    }
}
