package io.dsfm.ratis.node.calls;

/**
 * The own group, as it names itself in a call.
 *
 * @param name its founded name
 * @param group its name today
 * @param history its history id
 */
record Sender(String name, String group, long history) {}
