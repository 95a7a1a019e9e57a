package io.dsfm.maelstrom.node;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.protocol.ErrorCode;
import io.dsfm.maelstrom.protocol.Message;
import io.dsfm.maelstrom.workload.RequestException;
import io.dsfm.statemachine.testkit.MaelstromCall;
import io.dsfm.statemachine.testkit.MaelstromMapping;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Translates with a user's {@link MaelstromMapping}.
 *
 * <p>Threading: any thread; the lock lets one at a time into the user's code.
 *
 * <p>Failure: if the mapping or a query throws, the client gets an error. Checkers accept those, so the history could still be
 * valid. The failure is therefore also written to a file, which makes {@code dsfm maelstrom} stop the test.
 */
final class MappingTranslator implements Translator {

    private static final Logger LOG = LoggerFactory.getLogger(MappingTranslator.class);
    private static final int SHOWN_BYTES = 64;

    private final MaelstromMapping mapping;
    private final String workload;
    private final Path failureFile;

    MappingTranslator(MaelstromMapping mapping, Path failureFile) {
        this.mapping = mapping;
        this.workload = mapping.workload();
        this.failureFile = failureFile;
    }

    @Override
    public String workload() {
        return workload;
    }

    @Override
    public synchronized Work translate(String type, ObjectNode body) throws RequestException {
        MaelstromCall call;
        try {
            call = Objects.requireNonNull(mapping.call(type, PlainJson.toMap(body)), "call() returned null");
        } catch (Exception | Error e) { // whatever the user's code throws
            throw report("request=" + body, e);
        }
        Answer answer = result -> reply(call, type, body, result);
        return switch (call.kind()) {
            case INPUT -> new Update(call.bytes(), answer);
            case QUERY -> new Read(call.bytes(), answer);
            case IMMEDIATE -> new Local(answer.reply(new byte[0]));
        };
    }

    private synchronized ObjectNode reply(MaelstromCall call, String type, ObjectNode request, byte[] result)
            throws RequestException {
        try {
            ObjectNode fields = PlainJson.toObject(Objects.requireNonNull(call.reply(result), "the reply is null"));
            return Message.newBody(type + "_ok").setAll(fields);
        } catch (Exception | Error e) {
            String shown = HexFormat.of().formatHex(result, 0, Math.min(result.length, SHOWN_BYTES));
            throw report("request=" + request + ", resultHex=" + shown + (result.length > SHOWN_BYTES ? "..." : ""), e);
        }
    }

    private RequestException report(String subject, Throwable thrown) {
        String summary = "the mapping failed: class=" + mapping.getClass().getName() + ", " + subject;
        LOG.error("{}", summary, thrown);
        stopTest(summary + "\n" + describe(thrown));
        return new RequestException(ErrorCode.CRASH, summary + ", " + thrown);
    }

    @Override
    public void onQueryFailed(String reason) {
        stopTest("the application failed to answer a query: " + reason);
    }

    private void stopTest(String why) {
        try {
            // Renamed, so that the command never reads half of it.
            Path draft = Files.createTempFile(failureFile.toAbsolutePath().getParent(), "failure", ".part");
            Files.writeString(draft, why);
            Files.move(draft, failureFile, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.error("cannot report the failure: file={}, {}", failureFile, e.toString());
        }
    }

    /** The exception with its frames, down to the first one of this node. */
    private static String describe(Throwable thrown) {
        StringBuilder text = new StringBuilder(thrown.toString());
        for (StackTraceElement frame : thrown.getStackTrace()) {
            if (frame.getClassName().equals(MappingTranslator.class.getName())) {
                break;
            }
            text.append("\n    at ").append(frame);
        }
        if (thrown.getCause() != null) {
            text.append("\ncaused by ").append(thrown.getCause());
        }
        return text.toString();
    }
}
