package io.dsfm.ratis.client;

import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;

import com.google.protobuf.CodedInputStream;
import io.dsfm.ratis.proto.Calls;
import io.dsfm.statemachine.internal.ShardHash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * Internal: finds the shard that owns an encoded call of a service.
 *
 * <p>Threading: immutable.
 */
public final class ShardRoutes {

    /** No shard has described the call's method so far. */
    public static final int UNKNOWN_METHOD = -1;
    /** The method has no shard key, so the caller must choose the shard. */
    public static final int NO_KEY = -2;
    /** The bytes are not a call of a service. */
    public static final int MALFORMED = -3;

    private static final int NAME_TAG = 1 << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int BODY_TAG = 2 << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int NAME_LENGTH_MAX = 512;

    private final int shards;
    private final Map<String, Calls.Route> byMethod;

    /** An envelope, whose request stays in place. */
    private record Call(String method, int requestOffset, int requestBytes) {
        static final Call NONE = new Call("", 0, 0);
    }

    /** Creates routes that know no method. */
    public ShardRoutes(int shards) {
        this(shards, Map.of());
    }

    private ShardRoutes(int shards, Map<String, Calls.Route> byMethod) {
        this.shards = shards;
        this.byMethod = byMethod;
    }

    /** Adds the methods of a shard. During a deploy, shards may have different methods, but never different keys. */
    public ShardRoutes with(Calls.Description description) {
        Map<String, Calls.Route> all = new HashMap<>(byMethod);
        description.getRoutesList().forEach(route -> all.put(route.getMethod(), route));
        return new ShardRoutes(shards, all);
    }

    /** Returns the number of the call's shard, from 0, or one of this class's negative constants. */
    public int shardOf(byte[] encoded) {
        Call call = read(encoded);
        Calls.Route route = byMethod.get(call.method());
        if (route == null) {
            return call.method().isEmpty() ? MALFORMED : UNKNOWN_METHOD;
        }
        if (route.getFieldNumber() == 0) {
            return NO_KEY;
        }
        ByteBuffer request = ByteBuffer.wrap(encoded, call.requestOffset(), call.requestBytes());
        return ShardHash.ofRequest(request, route.getFieldNumber(), route.getFieldType(), shards);
    }

    /** Explains why {@link #shardOf} has found no shard. */
    public String problem(byte[] encoded) {
        String method = methodOf(encoded);
        if (method.isEmpty()) {
            return "malformed call, accepted: a Protobuf message {1: method name, 2: request}";
        }
        if (byMethod.containsKey(method)) {
            return "the method has no shard key, so the caller must name the shard: method=" + method;
        }
        return "unknown method: method=" + method.replaceAll("[^\\w$]", "?") + ", accepted: "
                + String.join(", ", new TreeSet<>(byMethod.keySet()));
    }

    /** Returns the name of the call's method; empty if the call is malformed. */
    public static String methodOf(byte[] encoded) {
        return read(encoded).method();
    }

    /** The service rejects an envelope that repeats a field, so it does not matter which value counts here. */
    private static Call read(byte[] encoded) {
        CodedInputStream in = CodedInputStream.newInstance(encoded);
        String method = "";
        int requestOffset = 0;
        int requestBytes = 0;
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (tag == NAME_TAG) {
                    method = in.readString();
                } else if (tag == BODY_TAG) {
                    requestBytes = in.readRawVarint32();
                    requestOffset = in.getTotalBytesRead();
                    in.skipRawBytes(requestBytes);
                } else if (!in.skipField(tag)) {
                    return Call.NONE;
                }
            }
        } catch (IOException malformed) {
            return Call.NONE;
        }
        return method.length() > NAME_LENGTH_MAX ? Call.NONE : new Call(method, requestOffset, requestBytes);
    }
}
