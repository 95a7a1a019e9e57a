package io.dsfm.sample.matching.fix.demo;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import quickfix.ApplicationAdapter;
import quickfix.ConfigError;
import quickfix.DataDictionary;
import quickfix.DefaultMessageFactory;
import quickfix.FieldNotFound;
import quickfix.MemoryStoreFactory;
import quickfix.Message;
import quickfix.SLF4JLogFactory;
import quickfix.Session;
import quickfix.SessionID;
import quickfix.SessionSettings;
import quickfix.SocketInitiator;
import quickfix.field.ClOrdID;
import quickfix.field.MsgType;
import quickfix.field.TransactTime;

/** A trader for trying the gateway. It logs on, sends one message, prints what arrives, and logs out. */
public final class SendTool extends ApplicationAdapter {

    private static final String USAGE = "usage: send TRADER_FILE new|cancel|replace|status FIELD=VALUE...";
    private static final int TIMEOUT_SECONDS = 60;

    private static final Map<String, String> TYPES = Map.of(
            "new", MsgType.NEW_ORDER_SINGLE,
            "cancel", MsgType.ORDER_CANCEL_REQUEST,
            "replace", MsgType.ORDER_CANCEL_REPLACE_REQUEST,
            "status", MsgType.ORDER_STATUS_REQUEST);

    private static final List<String> SHOWN =
            List.of("ClOrdID", "ExecType", "OrdStatus", "LastQty", "LastPx", "CumQty", "LeavesQty", "Text");

    private final DataDictionary dictionary = new DataDictionary("FIX44.xml");
    private final Message request = new Message();
    private final CountDownLatch answered = new CountDownLatch(1);

    private SendTool(String type, List<String> fields) throws ConfigError {
        request.getHeader().setString(MsgType.FIELD, type);
        if (!type.equals(MsgType.ORDER_STATUS_REQUEST)) {
            request.setUtcTimeStamp(TransactTime.FIELD, LocalDateTime.now(ZoneOffset.UTC), true);
        }
        for (String field : fields) {
            String[] parts = field.split("=", 2);
            if (parts.length < 2 || dictionary.getFieldTag(parts[0]) < 0) {
                throw new ConfigError("not a field of FIX 4.4: '" + field + "', accepted: NAME=VALUE, such as Side=1");
            }
            request.setString(dictionary.getFieldTag(parts[0]), parts[1]);
        }
    }

    public static void main(String[] arguments) throws InterruptedException {
        String type = arguments.length < 3 ? null : TYPES.get(arguments[1]);
        if (type == null) {
            exit(2, USAGE);
            return;
        }
        try {
            new SendTool(type, List.of(arguments).subList(2, arguments.length)).run(new SessionSettings(arguments[0]));
        } catch (ConfigError e) {
            exit(2, e.getMessage());
        }
    }

    private void run(SessionSettings settings) throws ConfigError, InterruptedException {
        SocketInitiator initiator = new SocketInitiator(
                this, new MemoryStoreFactory(), settings, new SLF4JLogFactory(settings), new DefaultMessageFactory());
        initiator.start();
        if (!answered.await(TIMEOUT_SECONDS, SECONDS)) {
            exit(1, "no answer within " + TIMEOUT_SECONDS + " seconds; see the gateway's log");
        }
        SECONDS.sleep(1); // for the fills that follow
        initiator.stop();
    }

    @Override
    public void onLogon(SessionID session) {
        Session.lookupSession(session).send(request);
    }

    @Override
    public void fromAdmin(Message message, SessionID session) throws FieldNotFound {
        if (message.getHeader().getString(MsgType.FIELD).equals(MsgType.REJECT)) {
            fromApp(message, session);
        }
    }

    @Override
    public void fromApp(Message message, SessionID session) {
        System.out.println(SHOWN.stream()
                .flatMap(name -> message.getOptionalString(dictionary.getFieldTag(name)).stream()
                        .map(value -> name + "=" + nameOf(dictionary.getFieldTag(name), value)))
                .collect(Collectors.joining(" ")));
        if (!message.isSetField(ClOrdID.FIELD)
                || message.getOptionalString(ClOrdID.FIELD).equals(request.getOptionalString(ClOrdID.FIELD))
                || !request.isSetField(TransactTime.FIELD)) {
            answered.countDown();
        }
    }

    private static void exit(int code, @Nullable String message) {
        System.err.println("send: " + message);
        System.exit(code);
    }

    private String nameOf(int tag, String value) {
        return dictionary.hasFieldValue(tag) ? dictionary.getValueName(tag, value) : value;
    }
}
