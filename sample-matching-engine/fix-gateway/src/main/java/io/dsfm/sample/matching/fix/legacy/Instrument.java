package io.dsfm.sample.matching.fix.legacy;

import java.io.Serializable;
import java.math.BigDecimal;

record Instrument(String symbol, int id, BigDecimal tickSize) implements Serializable {}
