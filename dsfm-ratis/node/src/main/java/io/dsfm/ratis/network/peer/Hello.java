package io.dsfm.ratis.network.peer;

import io.dsfm.ratis.peer.Claim;
import io.dsfm.ratis.peer.ClientAddresses;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.Introduction;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.wire.ProtocolRange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * The handshake message of a connecting node.
 *
 * @param group the group's name
 * @param from the connecting node
 * @param to the node that it expects to reach
 * @param membersDigest the digest of its configured members, or {@link #UNKNOWN}
 * @param application its application's name; {@link #UNKNOWN} from older versions
 * @param specificationVersion its application's version
 * @param identity the group id of its data; {@link Introduction#NONE} if it has no data or is an older version
 * @param knowsChanges whether it supports membership changes
 * @param addresses its addresses for clients
 * @param claim how firmly its group claims the receiver
 * @param featureNumber the number of its {@link FeatureLevel}; {@link FeatureLevel#KEYS} reads this byte as a boolean
 * @param secret see {@link PeerNetwork#secret}; sent by nodes that support callers
 * @param isUrgent whether the connection is one of the {@link UrgentLinks}; versions up to 1.2 take it for the first
 */
record Hello(
        String group,
        String from,
        String to,
        String membersDigest,
        String application,
        int specificationVersion,
        long identity,
        boolean knowsChanges,
        ClientAddresses addresses,
        Claim claim,
        int featureNumber,
        String secret,
        boolean isUrgent) {

    /** An omitted value, which matches any other. */
    static final String UNKNOWN = "";

    /** Stands for the number that versions before idempotency keys omit. {@link #knowsChanges} tells them apart. */
    private static final int NO_FEATURE_NUMBER = 0;

    private static final int MAGIC = 0x44534650; // "DSFP"
    private static final ProtocolRange VERSIONS = new ProtocolRange(1, 1);

    /** The hello of a first connection. */
    Hello(
            String group,
            String from,
            String to,
            String membersDigest,
            String application,
            int specificationVersion,
            long identity,
            boolean knowsChanges,
            ClientAddresses addresses,
            Claim claim,
            int featureNumber,
            String secret) {
        this(
                group,
                from,
                to,
                membersDigest,
                application,
                specificationVersion,
                identity,
                knowsChanges,
                addresses,
                claim,
                featureNumber,
                secret,
                false);
    }

    /** The hello of a node that sends no {@link Introduction}. */
    Hello(String group, String from, String to, String membersDigest) {
        this(
                group,
                from,
                to,
                membersDigest,
                UNKNOWN,
                0,
                Introduction.NONE,
                false,
                ClientAddresses.UNKNOWN,
                Claim.IMPLIED,
                NO_FEATURE_NUMBER,
                UNKNOWN);
    }

    /** Completes a hello with what this node declares. */
    Hello with(Introduction self, ClientAddresses own, String ownSecret) {
        return with(self, own, ownSecret, false);
    }

    Hello with(Introduction self, ClientAddresses own, String ownSecret, boolean isForUrgent) {
        return new Hello(
                group,
                from,
                to,
                membersDigest,
                self.application(),
                self.specificationVersion().getAsInt(),
                self.identity().getAsLong(),
                true,
                own,
                self.claims().claimOn(to),
                FeatureLevel.LATEST.number(),
                ownSecret,
                isForUrgent);
    }

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        try {
            out.writeInt(MAGIC);
            out.writeInt(VERSIONS.oldest());
            out.writeUTF(group);
            out.writeUTF(from);
            out.writeUTF(to);
            // Later additions, which older versions do not read.
            out.writeUTF(membersDigest);
            out.writeUTF(application);
            out.writeInt(specificationVersion);
            out.writeLong(identity);
            out.writeBoolean(knowsChanges);
            out.writeInt(VERSIONS.newest());
            out.writeUTF(addresses.client());
            out.writeUTF(addresses.external());
            out.writeLong(claim.sinceMillis());
            out.writeBoolean(claim.hasLeader());
            out.writeByte(featureNumber);
            if (hasSecret(featureNumber)) {
                out.writeUTF(secret);
            }
            if (isUrgent) {
                out.writeBoolean(true);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Decodes a hello; throws if it is malformed or uses an unsupported protocol version. */
    static Hello decode(byte[] body) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(body));
        int magic = in.readInt();
        int version = magic == MAGIC ? in.readInt() : 0;
        if (magic != MAGIC || version > VERSIONS.newest()) {
            throw unknown(magic, ProtocolRange.of(version, 0));
        }
        String group = in.readUTF();
        String from = in.readUTF();
        String to = in.readUTF();
        String membersDigest = in.available() > 0 ? in.readUTF() : UNKNOWN;
        if (in.available() == 0) {
            return new Hello(group, from, to, membersDigest);
        }
        String application = in.readUTF();
        int specificationVersion = in.readInt();
        long identity = in.readLong();
        boolean knowsChanges = in.available() > 0 && in.readBoolean();
        ProtocolRange spoken = ProtocolRange.of(version, in.available() > 0 ? in.readInt() : 0);
        if (VERSIONS.common(spoken) == ProtocolRange.NONE) {
            throw unknown(magic, spoken);
        }
        ClientAddresses addresses =
                in.available() > 0 ? new ClientAddresses(in.readUTF(), in.readUTF()) : ClientAddresses.UNKNOWN;
        Claim claim = in.available() > 0 ? new Claim(in.readLong(), in.readBoolean()) : Claim.IMPLIED;
        int featureNumber = in.available() > 0 ? in.readUnsignedByte() : NO_FEATURE_NUMBER;
        return new Hello(
                group,
                from,
                to,
                membersDigest,
                application,
                specificationVersion,
                identity,
                knowsChanges,
                addresses,
                claim,
                featureNumber,
                hasSecret(featureNumber) ? in.readUTF() : UNKNOWN,
                in.available() > 0 && in.readBoolean());
    }

    private static boolean hasSecret(int featureNumber) {
        return FeatureLevel.of(featureNumber).supportsCallers();
    }

    FeatureLevel featureLevel() {
        return knowsChanges ? FeatureLevel.of(featureNumber) : FeatureLevel.LEGACY;
    }

    private static IOException unknown(int magic, ProtocolRange spoken) {
        return new IOException("not a DSFM node, or an unsupported protocol version: magic="
                + Integer.toHexString(magic) + ", version=" + spoken + ", accepted: " + Integer.toHexString(MAGIC)
                + ", version " + VERSIONS);
    }

    /** Whether the member digests match or either is unknown. */
    boolean hasMembers(String digest) {
        return membersDigest.equals(digest) || membersDigest.equals(UNKNOWN) || digest.equals(UNKNOWN);
    }

    /**
     * Whether application and version match or either is unknown. Nodes with the same group id may differ in version,
     * because the log determines when each one switches, and one may be behind.
     */
    boolean hasApplication(Hello other) {
        boolean isKnown = !application.equals(UNKNOWN) && !other.application.equals(UNKNOWN);
        boolean isOneGroup = identity != Introduction.NONE && identity == other.identity;
        boolean isAnyVersion = specificationVersion == Introduction.ANY_VERSION
                || other.specificationVersion == Introduction.ANY_VERSION;
        boolean hasVersion = isOneGroup || isAnyVersion || specificationVersion == other.specificationVersion;
        return !isKnown || (application.equals(other.application) && hasVersion);
    }

    /** Whether the group ids match or either is unknown. */
    boolean hasIdentity(Hello other) {
        return identity == other.identity || identity == Introduction.NONE || other.identity == Introduction.NONE;
    }
}
