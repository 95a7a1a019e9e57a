package io.dsfm.service.wire;

import static com.google.protobuf.WireFormat.WIRETYPE_END_GROUP;

import java.util.Arrays;

/**
 * Drops the values that contradict their field's type. A client may send any value under a number that the active
 * version does not declare, a handler may store it, and a later version may declare that number. No version can ever
 * read such a value, because a number never changes its type. The content of an {@code Any} is left alone.
 */
final class Pruner {

    private Pruner() {}

    /** Prunes what the library has encoded. Only its unknown fields can be wrong, by having another wire type. */
    static byte[] encoded(Layout layout, byte[] bytes) throws MalformedException {
        return prune(layout, bytes, false, 0);
    }

    /** Prunes stored bytes, in which a string or message field may also have any content. */
    static byte[] stored(Layout layout, byte[] bytes) throws MalformedException {
        return prune(layout, bytes, true, 0);
    }

    private static byte[] prune(Layout layout, byte[] bytes, boolean isStored, int depth) throws MalformedException {
        if (depth > Canonical.DEPTH_MAX) {
            throw MalformedException.tooDeep(Canonical.DEPTH_MAX);
        }
        WireReader in = new WireReader(bytes, 0, bytes.length);
        WireWriter out = new WireWriter(bytes.length);
        while (in.hasMore()) {
            int start = in.position;
            int tag = in.tag();
            if ((tag & 7) == WIRETYPE_END_GROUP) {
                throw new MalformedException("unexpected end of a group");
            }
            Rewriter.Value value = Rewriter.read(in, tag & 7);
            WireField field = layout.field(tag >>> 3);
            if (field == null || !field.isMessage() || field.wireType != value.wireType()) {
                byte[] occurrence = Arrays.copyOfRange(bytes, start, in.position);
                if (isValid(layout, occurrence, isStored ? Origin.CLIENT : Origin.LIBRARY)) {
                    out.raw(occurrence);
                }
                continue;
            }
            try {
                byte[] content = prune(field.content, value.content(), isStored, depth + 1);
                if (isStored) {
                    WireScan.of(field.content, content, Origin.LIBRARY, 0).requireComplete();
                }
                Rewriter.write(out, field.number, new Rewriter.Value(value.wireType(), 0, content));
            } catch (MalformedException e) {
                if (!isStored) {
                    throw e; // the handler built this message, so it must not vanish
                }
            }
        }
        return out.toBytes();
    }

    private static boolean isValid(Layout layout, byte[] occurrence, Origin origin) {
        try {
            WireScan.of(layout, occurrence, origin, 0);
            return true;
        } catch (MalformedException e) {
            return false;
        }
    }
}
