package io.dsfm.sample.matching.fix;

import static java.util.Objects.requireNonNull;

import io.dsfm.sample.matching.orderentry.AccountView;
import io.dsfm.sample.matching.orderentry.EntryInput;
import io.dsfm.sample.matching.orderentry.Grant;
import io.dsfm.sample.matching.orderentry.Outcome;
import io.dsfm.sample.matching.orderentry.Outcome.Status;
import io.dsfm.sample.matching.orderentry.Step;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import quickfix.SessionID;

/**
 * The traders that this process serves under one lease.
 *
 * <p>Threading: the main thread adds and attaches sessions. Any thread may look them up.
 */
final class Sessions {

    private static final Logger LOG = LoggerFactory.getLogger(Sessions.class);

    private final GroupLink link;
    private final Grant grant;
    private final GatewayDirectory directory;
    private final Loop loop;
    private final Map<SessionID, FixSession> byId = new ConcurrentHashMap<>();
    private final Map<String, FixSession> byCaller = new ConcurrentHashMap<>();
    /** The sessions that the gateway cannot act for yet, by caller. */
    private final NavigableMap<String, FixSession> unattached = new TreeMap<>();

    private final Set<String> warnedOf = new HashSet<>();
    private boolean haveLoggedOnBefore;

    Sessions(GroupLink link, Grant grant, GatewayDirectory directory, Loop loop) {
        this.link = link;
        this.grant = grant;
        this.directory = directory;
        this.loop = loop;
    }

    Collection<FixSession> all() {
        return byId.values();
    }

    @Nullable
    FixSession of(String caller) {
        return byCaller.get(caller);
    }

    FixSession of(SessionID id) {
        return requireNonNull(byId.get(id));
    }

    boolean contains(SessionID id) {
        return byId.containsKey(id);
    }

    boolean haveLoggedOnBefore() {
        return haveLoggedOnBefore;
    }

    boolean hasAttached() {
        return unattached.size() < byId.size();
    }

    void add(Settings.Account account) throws IOException {
        SessionStore store = new SessionStore(directory.sessionOf(account.caller()), account.session());
        FixSession session = new FixSession(account, store, link, grant, loop);
        byId.put(account.session(), session);
        byCaller.put(account.caller(), session);
        unattached.put(account.caller(), session);
    }

    /** Tries each unattached session once, and returns the worst that happened to one. */
    Attachment attach() {
        // A query tests the permission first. An input that is denied during a failover would end the client's session.
        Map<FixSession, GroupLink.Fetched> probes = fetch(List.copyOf(unattached.values()));
        Map<FixSession, CompletableFuture<Outcome>> outcomes = new LinkedHashMap<>();
        probes.forEach((session, probe) -> {
            if (probe.view() != null) {
                var attach = new EntryInput.ForTrader(grant, 0, new Step.Attach());
                outcomes.put(session, link.submit(session.account.caller(), attach));
            }
        });
        outcomes.values().forEach(link::await);
        Map<FixSession, GroupLink.Fetched> views = fetch(List.copyOf(outcomes.keySet()));
        Attachment worst = Attachment.DONE;
        for (Map.Entry<FixSession, GroupLink.Fetched> probe : probes.entrySet()) {
            FixSession session = probe.getKey();
            CompletableFuture<Outcome> outcome = outcomes.get(session);
            Status status = outcome == null ? Status.UNKNOWN : outcome.join().status();
            Attachment attachment = finish(session, status, views.getOrDefault(session, probe.getValue()));
            worst = attachment.compareTo(worst) > 0 ? attachment : worst;
        }
        return worst;
    }

    private Map<FixSession, GroupLink.Fetched> fetch(List<FixSession> sessions) {
        List<CompletableFuture<GroupLink.Fetched>> answers = sessions.stream()
                .map(session -> link.account(session.account.caller(), AccountView.NO_REPORTS))
                .toList();
        Map<FixSession, GroupLink.Fetched> fetched = new LinkedHashMap<>();
        for (int i = 0; i < sessions.size(); i++) {
            fetched.put(sessions.get(i), link.await(answers.get(i)));
        }
        return fetched;
    }

    /** From best to worst. */
    enum Attachment {
        DONE,
        /** The trader's orders are rejected until the gateway is permitted to act for it. */
        NOT_PERMITTED,
        /** They are also rejected until the orders that came by another route have ended. */
        UNKNOWN_ORDERS,
        TRY_AGAIN,
        /** A gateway with another certificate serves the trader. */
        HELD
    }

    private Attachment finish(FixSession session, Status status, GroupLink.Fetched fetched) {
        String caller = session.account.caller();
        AccountView view = fetched.view();
        if (status == Status.DONE && view != null) {
            unattached.remove(caller);
            haveLoggedOnBefore |= view.hasLoggedOn();
            link.await(loop.call(() -> session.attach(view)));
            return Attachment.DONE;
        }
        return switch (fetched.isPermitted() ? status : Status.NOT_PERMITTED) {
            case HELD -> warn(caller, Attachment.HELD, "another gateway serves a trader");
            case UNKNOWN_ORDERS ->
                warn(
                        caller,
                        Attachment.UNKNOWN_ORDERS,
                        "a trader has open orders that did not come through this version of the gateway");
            case NOT_PERMITTED ->
                warn(caller, Attachment.NOT_PERMITTED, "may not act for a trader, so its orders will be rejected");
            default -> Attachment.TRY_AGAIN;
        };
    }

    private Attachment warn(String caller, Attachment attachment, String text) {
        if (warnedOf.add(attachment + caller)) {
            LOG.warn("{}: caller={}", text, caller);
        }
        return attachment;
    }

    /** Call this once the loop has stopped. */
    void close(boolean areStillValid) {
        all().forEach(session -> session.store.release(areStillValid));
    }
}
