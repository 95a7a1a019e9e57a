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
import io.dsfm.service.schema.Schema;
import io.dsfm.service.text.JsonText;
import io.dsfm.statemachine.TextFormat;
import java.io.IOException;
import java.util.List;

/** Starts the API port for a node, which finds this class with {@link java.util.ServiceLoader}. */
public final class GrpcApiPortProvider implements ApiPortProvider {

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
    public TableFormat tableFormat(TablePage description) {
        return new TableJson(description);
    }
}
