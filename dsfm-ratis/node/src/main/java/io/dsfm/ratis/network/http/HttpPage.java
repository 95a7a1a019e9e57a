package io.dsfm.ratis.network.http;

import java.util.concurrent.CompletionStage;

/** The handler for one path. */
@FunctionalInterface
public interface HttpPage {

    /**
     * Handles a request. Called by the HTTP thread; must not block.
     *
     * @param accept the request's {@code Accept} header, or an empty string
     * @return the response; a failure becomes status 500
     */
    CompletionStage<HttpReply> get(String accept);
}
