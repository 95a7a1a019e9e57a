package io.dsfm.service.testkit;

import io.dsfm.service.wire.CallMessages.EncodedOutcome;
import io.dsfm.statemachine.testkit.InputSource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The groups of one test. They share a clock, and their calls are delivered as soon as nothing holds them up. */
final class Network {

    /** The calls of one group to another, and their replies. */
    record Direction(String from, String to) {}

    private record Member(ServiceDriver driver, CallPort port) {}

    /** Timers without a delay, or calls, that keep causing more would otherwise never let the test continue. */
    private static final int CHAIN_MAX = 100_000;

    private static final Instant LAST_INSTANT = Instant.EPOCH.plusNanos(Long.MAX_VALUE - 1);

    final Set<Direction> heldCalls = new HashSet<>();
    final Set<Direction> heldReplies = new HashSet<>();
    final Set<String> stopped = new HashSet<>();
    private final Map<String, Member> members = new LinkedHashMap<>();
    private long nowNanos = InputSource.START_NANOS;

    CallPort add(String name, ServiceDriver driver) {
        CallPort port = new CallPort(name, driver::submitAsLeader, driver::queryAsLeader);
        driver.moveTo(nowNanos);
        members.put(name, new Member(driver, port));
        return port;
    }

    Instant now() {
        return Instant.EPOCH.plusNanos(nowNanos);
    }

    void requireRunning(String name) {
        if (stopped.contains(name)) {
            throw new IllegalStateException("the group is stopped: name=" + name + "; start it first");
        }
    }

    void clearEvents() {
        members.values().forEach(member -> member.driver().clearEvents());
    }

    /** Delivers calls and replies, including those that their handlers send, until none can move. */
    void deliver() {
        for (int rounds = 0; deliverRound(); rounds++) {
            if (rounds == CHAIN_MAX) {
                throw new AssertionError(
                        "handlers keep sending calls: pending=" + pendingCalls().size());
            }
        }
    }

    /** Handles an outcome of the oldest call to a group that is not in the test. */
    void reply(String from, String to, EncodedOutcome outcome) {
        requireRunning(from);
        if (members.containsKey(to)) {
            throw new IllegalArgumentException("the group is part of the test, and replies itself: name=" + to);
        }
        clearEvents();
        CallPort sender = members.get(from).port();
        if (!sender.tryReply(to, outcome)) {
            throw new IllegalStateException(
                    "no call to this group is pending, or its reply handler waits for an index: name=" + to
                            + ", accepted: " + sender.peers());
        }
        deliver();
    }

    List<PendingCall> pendingCalls() {
        List<PendingCall> calls = new ArrayList<>();
        for (Member sender : members.values()) {
            for (String peer : sender.port().peers()) {
                Member receiver = members.get(peer);
                calls.addAll(sender.port().pendingCalls(peer, receiver == null ? null : receiver.port()));
            }
        }
        return calls;
    }

    /** Lets time pass, and fires the timers of all running groups in the order of their deadlines. */
    void advance(Duration duration) {
        if (duration.isNegative() || duration.compareTo(Duration.between(now(), LAST_INSTANT)) > 0) {
            throw new IllegalArgumentException(
                    "duration out of range: duration=" + duration + ", accepted: from zero until " + LAST_INSTANT);
        }
        long endNanos = nowNanos + duration.toNanos();
        clearEvents();
        List<ServiceDriver> running = running().stream().map(Member::driver).toList();
        long firingsLeft = firingsAllowed(running);
        while (true) {
            running.forEach(ServiceDriver::finishBackgroundWork);
            deliver();
            ServiceDriver next = running.stream()
                    .filter(driver -> driver.nextDeadlineNanos() <= endNanos)
                    .min(Comparator.comparingLong(ServiceDriver::nextDeadlineNanos))
                    .orElse(null);
            if (next == null) {
                break;
            }
            if (next.nextDeadlineNanos() > nowNanos) {
                moveTo(next.nextDeadlineNanos());
                firingsLeft = firingsAllowed(running);
            } else if (--firingsLeft == 0) {
                throw new AssertionError("timers keep scheduling timers that are already due: now=" + now());
            }
            var unused = next.tryFire(endNanos);
        }
        moveTo(endNanos);
    }

    private static long firingsAllowed(List<ServiceDriver> drivers) {
        return drivers.stream().mapToLong(ServiceDriver::timerCount).sum() + CHAIN_MAX;
    }

    private void moveTo(long timeNanos) {
        nowNanos = timeNanos;
        members.values().forEach(member -> member.driver().moveTo(timeNanos));
    }

    /** Moves one call and one reply of each pair, and returns whether any has moved. */
    private boolean deliverRound() {
        boolean hasMoved = false;
        for (Member sender : running()) {
            for (String peer : sender.port().peers()) {
                Member receiver = members.get(peer);
                Direction direction = new Direction(sender.port().name, peer);
                if (receiver == null || stopped.contains(peer)) {
                    continue;
                }
                if (!heldCalls.contains(direction)) {
                    hasMoved |= sender.port().tryCall(receiver.port(), "");
                }
                if (!heldReplies.contains(direction)) {
                    hasMoved |= sender.port().tryReply(receiver.port());
                }
            }
        }
        return hasMoved;
    }

    private List<Member> running() {
        return members.values().stream()
                .filter(member -> !stopped.contains(member.port().name))
                .toList();
    }
}
