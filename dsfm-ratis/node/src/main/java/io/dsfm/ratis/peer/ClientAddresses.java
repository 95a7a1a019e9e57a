package io.dsfm.ratis.peer;

/**
 * The addresses for clients in a node's own configuration, which it tells its peers. They are not stored.
 *
 * @param client its {@code client-address}; differs from the group's record while the node is being moved
 * @param external its {@code external-address}; empty for none
 */
public record ClientAddresses(String client, String external) {

    /** The addresses of a node that has not connected, or runs an older version. */
    public static final ClientAddresses UNKNOWN = new ClientAddresses("", "");
}
