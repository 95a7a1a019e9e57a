package io.dsfm.ratis.faults;

import io.dsfm.ratis.peer.MemoryLinks.Cut;
import io.dsfm.ratis.peer.MemoryLinks.Message;

/** What a {@link Trap} needs to know about the nodes of a case. */
interface Scene {

    Cluster cluster();

    /** Returns {@link Kind#OTHER} for a message that the protocol is not interrupted at. */
    Kind kindOf(Protocol protocol, Message message);

    /** The role that a node or client had when the protocol began. */
    String role(String endpoint);

    /** The node that led when the protocol began. */
    String leader();

    /** Cuts a node off from all nodes and clients. It hears nothing, and they meet {@code incoming}. */
    void isolate(String node, Cut incoming);
}
