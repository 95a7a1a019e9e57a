package io.dsfm.ratis.node.warmup;

import java.time.Duration;
import java.util.List;

/**
 * The training run that a JVM performs before it writes a {@link ClassArchive}.
 *
 * @param command the {@code dsfm} arguments that warm up and exit
 * @param load how long the command sends requests
 */
public record Training(List<String> command, Duration load, boolean hasTls) {}
