package io.dsfm.ratis.faults;

import io.dsfm.ratis.peer.MemoryLinks;
import io.dsfm.ratis.peer.MemoryLinks.Cut;
import io.dsfm.ratis.peer.MemoryLinks.Message;
import io.dsfm.ratis.peer.MemoryLinks.Part;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sees every message of a run, notes the points that it passes, and injects the case's fault at the case's point.
 *
 * <p>Threading: runs under the lock of the links.
 */
final class Trap implements Consumer<Message> {

    /** How long a message waits for the one at which its sender is killed. That one may depend on it. */
    private static final long HOLD_MILLIS = 150;

    private final Case test;
    private final Scene scene;
    private final MemoryLinks links;
    private final Set<Point> passed = new LinkedHashSet<>();
    /** For each first point: the messages that have reached it, from its first sender to different receivers. */
    private final Map<Point, List<Message>> broadcasts = new HashMap<>();

    /** Completes with the message at which the fault is injected. */
    final CompletableFuture<Message> sprung = new CompletableFuture<>();

    /** The request whose receiver is killed when it replies. */
    private @Nullable Message fatal;

    Trap(Case test, Scene scene) {
        this.test = test;
        this.scene = scene;
        this.links = scene.cluster().links();
    }

    List<Point> passed() {
        synchronized (links) {
            return List.copyOf(passed);
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a reply carries its request's very array
    public void accept(Message message) {
        if (fatal != null && message.part() == Part.REPLY && message.body() == fatal.body()) {
            fatal = null;
            scene.cluster().kill(message.from());
            return;
        }
        Kind kind = sprung.isDone() ? Kind.OTHER : scene.kindOf(test.protocol(), message);
        Point point = kind == Kind.OTHER ? null : locate(kind, message);
        if (point != null && point.equals(test.point())) {
            inject(message);
            sprung.complete(message);
            return;
        }
        if (point != null) {
            passed.add(point);
            holdIfSenderDiesFirst(point, message);
        }
        links.pass(message);
    }

    /** Returns null for a message that is repeated, comes from a later sender, or would not arrive anyway. */
    private @Nullable Point locate(Kind kind, Message message) {
        if (links.isCut(message.from(), message.to())) {
            return null;
        }
        Point first = new Point(kind, scene.role(message.from()), scene.role(message.to()), 1);
        List<Message> earlier = broadcasts.computeIfAbsent(first, unused -> new ArrayList<>());
        if (earlier.stream()
                .anyMatch(one -> !one.from().equals(message.from()) || one.to().equals(message.to()))) {
            return null;
        }
        earlier.add(message);
        return new Point(kind, first.from(), first.to(), earlier.size());
    }

    private void holdIfSenderDiesFirst(Point point, Message message) {
        Point target = test.point();
        if (target != null
                && test.fault().killsSender()
                && point.kind() == target.kind()
                && point.from().equals(target.from())
                && !point.to().equals(target.to())) {
            links.cut(message.from(), message.to(), Cut.SILENT);
            CompletableFuture.delayedExecutor(HOLD_MILLIS, TimeUnit.MILLISECONDS, Threads::start)
                    .execute(() -> links.heal(message.from(), message.to()));
        }
    }

    private void inject(Message message) {
        String from = message.from();
        String to = message.to();
        switch (test.fault()) {
            case CUT_FORWARD -> {
                links.cut(from, to, Cut.SILENT);
                links.pass(message);
            }
            case CUT_BACK -> {
                links.pass(message);
                links.cut(to, from, Cut.SILENT);
            }
            case CUT_BOTH -> {
                links.cut(from, to, Cut.CLOSED);
                links.cut(to, from, Cut.CLOSED);
                links.reset(message.connection());
            }
            case LOSE_REPLY -> {
                links.pass(message);
                links.reset(message.connection());
            }
            case ISOLATE_SENDER -> {
                scene.isolate(from, Cut.CLOSED);
                links.pass(message); // held back: a connection that stays open loses nothing
            }
            case KILL_SENDER, KILL_SENDER_UNFLUSHED -> {
                links.pass(message);
                scene.cluster().kill(from);
            }
            case KILL_RECEIVER -> {
                links.pass(message);
                if (message.type() != null && message.part() == Part.REQUEST) {
                    fatal = message;
                } else {
                    scene.cluster().kill(to);
                }
            }
            case KILL_LEADER -> {
                links.pass(message);
                scene.cluster().kill(scene.leader());
            }
            case KILL_ALL -> {
                links.pass(message);
                scene.cluster().killAll();
            }
        }
    }
}
