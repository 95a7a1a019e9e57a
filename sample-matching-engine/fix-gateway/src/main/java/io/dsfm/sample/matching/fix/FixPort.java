package io.dsfm.sample.matching.fix;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import quickfix.ApplicationAdapter;
import quickfix.ConfigError;
import quickfix.DataDictionary;
import quickfix.DefaultSessionFactory;
import quickfix.MemoryStoreFactory;
import quickfix.SLF4JLogFactory;
import quickfix.Session;
import quickfix.SessionID;
import quickfix.SocketAcceptor;
import quickfix.fix44.MessageFactory;

/**
 * QuickFIX/J's acceptor, which listens only while this process holds the lease.
 *
 * <p>Threading: the main thread and the shutdown hook. The traders are looked up on QuickFIX/J's threads.
 */
final class FixPort {

    private final Sessions sessions;
    private final FixAdapter adapter;
    private final SocketAcceptor acceptor;
    /** The traders that may log on. */
    private final Map<SessionID, Settings.Account> accounts;

    private final Set<InetSocketAddress> addresses = new HashSet<>();

    private volatile boolean acceptsLogons;

    FixPort(Settings settings, Sessions sessions, DataDictionary dictionary) throws ConfigError {
        this.sessions = sessions;
        accounts = new ConcurrentHashMap<>(settings.accounts);
        adapter = new FixAdapter(sessions, new RequestParser(settings.instruments, dictionary));
        acceptor = new SocketAcceptor(factory(settings), settings.fix);
        acceptor.setIoFilterChainBuilder(chain -> new LogonFilter(this::find, () -> acceptsLogons).install(chain));
        accounts.values().forEach(account -> addresses.add(account.address()));
        for (InetSocketAddress address : addresses) {
            acceptor.setSessionProvider(address, (id, connector) -> sessionAt(address, id));
        }
    }

    /**
     * Creates each session once, so that a standby finds an invalid setting at its start. This also loads the dictionary, which
     * would delay a takeover. No gateway of this process may be active, because QuickFIX/J has one table of sessions.
     */
    static void rehearse(Settings settings) throws ConfigError, IOException {
        var factory = new DefaultSessionFactory(
                new ApplicationAdapter(),
                new MemoryStoreFactory(),
                new SLF4JLogFactory(settings.fix),
                new MessageFactory());
        for (SessionID id : settings.accounts.keySet()) {
            factory.create(id, settings.fix).close();
        }
    }

    private DefaultSessionFactory factory(Settings settings) {
        return new DefaultSessionFactory(
                adapter, id -> sessions.of(id).store, new SLF4JLogFactory(settings.fix), new MessageFactory());
    }

    /** A trader may send SubIDs and LocationIDs that its session does not name. */
    private Settings.@Nullable Account find(SessionID id) {
        SessionID companies = new SessionID(id.getBeginString(), id.getSenderCompID(), id.getTargetCompID());
        return accounts.getOrDefault(id, accounts.get(companies));
    }

    private @Nullable Session sessionAt(InetSocketAddress address, SessionID id) {
        Settings.Account account = find(id);
        return account == null || !account.address().equals(address) ? null : Session.lookupSession(account.session());
    }

    void open() throws ConfigError {
        acceptor.start();
        acceptsLogons = true;
        System.out.println("fix-gateway: accepts logons at "
                + acceptor.getAcceptorAddresses().values().stream().distinct().toList());
    }

    boolean listensFor(Settings.Account account) {
        return addresses.contains(account.address());
    }

    void add(Settings.Account account, Settings settings) throws ConfigError {
        acceptor.addDynamicSession(factory(settings).create(account.session(), settings.fix));
        accounts.put(account.session(), account);
    }

    /** Logs the traders out, and waits for their answers unless {@code isForced} is set. */
    void close(boolean isForced) {
        acceptsLogons = false;
        acceptor.stop(isForced);
    }
}
