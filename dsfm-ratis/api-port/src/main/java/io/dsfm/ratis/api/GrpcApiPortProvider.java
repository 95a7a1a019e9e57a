package io.dsfm.ratis.api;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.dsfm.ratis.api.call.Tracing;
import io.dsfm.ratis.api.method.TableJson;
import io.dsfm.ratis.api.token.JwtVerifier;
import io.dsfm.ratis.api.tracing.TracingSetup;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.Tokens;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.access.TokenVerifier;
import io.dsfm.ratis.network.api.ApiHost;
import io.dsfm.ratis.network.api.ApiPort;
import io.dsfm.ratis.network.api.ApiPortProvider;
import io.dsfm.ratis.network.api.TableFormat;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.service.Code;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.text.JsonMessages;
import io.dsfm.service.text.JsonText;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.TextFormat;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Starts the API port for a node, which finds this class with {@link java.util.ServiceLoader}. */
public final class GrpcApiPortProvider implements ApiPortProvider {

    private static final Pattern REJECTION = Pattern.compile("rejected: *(\\w*):? *(.*)", Pattern.DOTALL);

    @Override
    public ApiPort start(ApiHost host) throws IOException, ConfigException {
        Tracing tracing = TracingSetup.start(host.config());
        try {
            return new GrpcApiPort(host, tracing);
        } catch (IOException | ConfigException | RuntimeException | Error e) {
            tracing.close(); // its exporter has threads
            throw e;
        }
    }

    @Override
    public TokenVerifier startTokenVerifier(Tokens settings, CallerPolicy callers, boolean requiresFile)
            throws ConfigException {
        return new JwtVerifier(settings, callers, requiresFile);
    }

    @Override
    public TextFormat textFormat(byte[] schema) {
        return new JsonText(Schema.decode(schema));
    }

    @Override
    public List<MethodDescriptor> commands(byte[] schema) {
        return Schema.decode(schema).service().getMethods().stream()
                .filter(method -> !Schema.isQuery(method))
                .toList();
    }

    @Override
    public byte[] parseReply(byte[] encodedSchema, String method, String text) {
        Matcher rejection = REJECTION.matcher(text);
        if (rejection.matches()) {
            List<String> codes = Stream.of(Code.values()).map(Code::name).toList();
            if (!codes.contains(rejection.group(1))) {
                throw new IllegalArgumentException(
                        "unknown code: found '" + rejection.group(1) + "'; accepted: " + String.join(", ", codes));
            }
            return new Reply(method, new byte[0], Code.valueOf(rejection.group(1)), rejection.group(2)).encode();
        }
        Schema schema = Schema.decode(encodedSchema);
        MethodDescriptor known = schema.method(method);
        if (known == null) {
            throw new IllegalArgumentException("the service no longer has the method " + method);
        }
        if (text.isBlank()) { // the parser would take it for an empty response
            throw new IllegalArgumentException("found no text; accepted: JSON, or 'rejected: CODE: MESSAGE'");
        }
        return Reply.ok(method, new JsonMessages(schema).parse(known.getOutputType(), text, Integer.MAX_VALUE))
                .encode();
    }

    @Override
    public TableFormat tableFormat(TablePage description) {
        return new TableJson(description);
    }
}
