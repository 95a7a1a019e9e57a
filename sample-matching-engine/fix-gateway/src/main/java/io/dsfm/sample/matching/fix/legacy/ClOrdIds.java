package io.dsfm.sample.matching.fix.legacy;

import java.io.Serializable;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The order that each ClOrdID named, if any. Oldest first. */
public record ClOrdIds(Map<String, @Nullable Order> uses) implements Serializable {}
