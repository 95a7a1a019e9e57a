package io.dsfm.sample.matching.fix;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.sample.matching.orderentry.Instrument;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import quickfix.ConfigError;
import quickfix.DefaultSessionSchedule;
import quickfix.FieldConvertError;
import quickfix.SessionID;
import quickfix.SessionSettings;

/** The gateway's settings: a QuickFIX/J settings file with some more keys. Their paths are relative to that file. */
final class Settings {

    private static final Map<String, String> DEFAULTS = Map.of(
            "SocketAcceptAddress", "127.0.0.1",
            "SocketReuseAddress", "Y",
            "SocketTcpNoDelay", "Y",
            "MaxScheduledWriteRequests", "50000", // reached only by repeating ResendRequests without reading
            "SLF4JLogHeartbeats", "N",
            "CancelOnDisconnect", "Y");

    /** The gateway's guarantees depend on these. */
    private static final Map<String, String> FIXED = Map.of(
            "ConnectionType", "acceptor",
            "PersistMessages", "Y",
            "UseDataDictionary", "Y",
            "ValidateIncomingMessage", "Y",
            "ValidateSequenceNumbers", "Y",
            "RejectInvalidMessage", "Y",
            "RejectMessageOnUnhandledException", "Y",
            "SocketSynchronousWrites", "N");

    /** A trader's session, and the name under which the engine knows it. */
    record Account(
            SessionID session,
            String caller,
            byte[] passwordSha256,
            boolean cancelOnDisconnect,
            InetSocketAddress address,
            TradingDay day) {}

    final SessionSettings fix;
    final Path directory;
    final String[] nodes;
    final ClientTls tls;
    final Map<String, Instrument> instruments = new HashMap<>();
    final Map<SessionID, Account> accounts = new HashMap<>();

    private final Path file;

    Settings(Path file) throws ConfigError, ConfigException, FieldConvertError, IOException {
        this.file = file;
        fix = new SessionSettings(new ByteArrayInputStream(withoutByteOrderMark(Files.readAllBytes(file))));
        DEFAULTS.forEach(fix.getDefaultProperties()::putIfAbsent);
        FIXED.forEach(fix.getDefaultProperties()::putIfAbsent);
        directory = path("JournalDirectory");
        nodes = fix.getString("DsfmNodes").strip().split("\\s*,\\s*", -1);
        tls = ClientTls.builder(path("DsfmTrust"))
                .certificate(path("DsfmCertificate"))
                .key(path("DsfmKey"))
                .build();
        for (String symbol : fix.getString("Symbols").split(",", -1)) {
            addInstrument(symbol.strip());
        }
        for (SessionID session : (Iterable<SessionID>) fix::sectionIterator) {
            addAccount(session);
        }
    }

    /** QuickFIX/J reads a file in the default encoding, and would take the mark for a part of the first line. */
    private static byte[] withoutByteOrderMark(byte[] bytes) {
        for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            String text = new String(bytes, charset);
            if (text.startsWith("\uFEFF")) {
                return text.substring(1).getBytes(Charset.defaultCharset());
            }
        }
        return bytes;
    }

    private void addInstrument(String text) throws ConfigError {
        boolean isValid = text.matches("[^:\\001]{1,255}:[1-9]\\d{0,8}:(?=.*[1-9])\\d{1,19}(\\.\\d{1,20})?");
        require(isValid, "Symbols", text, "SYMBOL:ID:TICK, such as AAPL:1:0.01");
        String[] parts = text.split(":", -1);
        Instrument added = new Instrument(parts[0], Integer.parseInt(parts[1]), new BigDecimal(parts[2]));
        boolean isUnique = instruments.values().stream()
                .noneMatch(other -> other.id() == added.id() || other.symbol().equals(added.symbol()));
        require(isUnique, "Symbols", text, "each symbol and each id once");
        instruments.put(added.symbol(), added);
    }

    private void addAccount(SessionID session) throws ConfigError, FieldConvertError {
        require(session.getBeginString().equals("FIX.4.4"), "BeginString", session.getBeginString(), "FIX.4.4");
        for (Map.Entry<String, String> fixed : FIXED.entrySet()) {
            String value = fix.getString(session, fixed.getKey());
            require(value.equals(fixed.getValue()), fixed.getKey(), value, fixed.getValue());
        }
        fix.setBool(session, "ForceResendWhenCorruptedStore", true); // or QuickFIX/J would not resend a Reject
        String caller = setting(session, "Caller", ".{1,100}", "a name of up to 100 characters");
        boolean isUnique =
                accounts.values().stream().noneMatch(other -> other.caller().equals(caller));
        require(isUnique, "Caller", caller, "one session per caller");
        var unused = SubmitOptions.DEFAULT.onBehalfOf(caller); // checks the name
        String hash = setting(session, "PasswordSha256", "\\p{XDigit}{64}", "64 hex digits");
        boolean cancels =
                setting(session, "CancelOnDisconnect", "[YN]", "Y or N").equals("Y");
        InetSocketAddress address = new InetSocketAddress(
                fix.getString(session, "SocketAcceptAddress"), fix.getInt(session, "SocketAcceptPort"));
        byte[] password = HexFormat.of().parseHex(hash);
        accounts.put(session, new Account(session, caller, password, cancels, address, tradingDay(session)));
    }

    /** With only an EndTime, each day starts when the previous one ends. */
    private TradingDay tradingDay(SessionID session) throws ConfigError, FieldConvertError {
        if (!fix.isSetting(session, "StartTime") && fix.isSetting(session, "EndTime")) {
            fix.setString(session, "StartTime", fix.getString(session, "EndTime"));
        }
        if (!fix.isSetting(session, "StartTime") && !fix.isSetting(session, "NonStopSession")) {
            fix.setBool(session, "NonStopSession", true);
        }
        return new TradingDay(new DefaultSessionSchedule(fix, session));
    }

    private String setting(SessionID session, String key, String pattern, String accepted) throws ConfigError {
        String value = fix.isSetting(session, key) ? fix.getString(session, key).strip() : "";
        require(value.matches(pattern), key + " of " + session, key.startsWith("Password") ? "..." : value, accepted);
        return value;
    }

    private Path path(String key) throws ConfigError {
        return file.resolveSibling(fix.getString(key).strip());
    }

    private static void require(boolean holds, String key, String value, String accepted) throws ConfigError {
        if (!holds) {
            throw new ConfigError(key + " is '" + value + "', accepted: " + accepted);
        }
    }
}
