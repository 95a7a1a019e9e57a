package io.dsfm.ratis.stored.verify;

/** A damaged or missing file with its problem, and what the operator can do. */
public record Finding(String what, String remedy) {}
