package io.dsfm.ratis.api;

import io.dsfm.ratis.node.api.ApiHost;
import io.dsfm.ratis.node.api.ApiPort;
import io.dsfm.ratis.node.api.ApiPortProvider;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.text.JsonText;
import io.dsfm.statemachine.TextFormat;
import java.io.IOException;

/** Starts the API port for a node, which finds this class with {@link java.util.ServiceLoader}. */
public final class GrpcApiPortProvider implements ApiPortProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public GrpcApiPortProvider() {}

    @Override
    public ApiPort start(ApiHost host) throws IOException {
        return new GrpcApiPort(host);
    }

    @Override
    public TextFormat textFormat(byte[] schema) {
        return new JsonText(Schema.decode(schema));
    }
}
