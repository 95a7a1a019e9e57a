package io.dsfm.ratis.warmup;

import java.time.Duration;
import java.util.List;

/**
 * What a JVM does before it writes a {@link ClassArchive}.
 *
 * @param command the arguments of {@code dsfm} with which it warms up and ends
 * @param load how long that command sends requests
 * @param hasTls whether it does so with TLS
 */
public record Training(List<String> command, Duration load, boolean hasTls) {}
