package io.dsfm.ratis.peers.jraft;

import com.alipay.remoting.CustomSerializerManager;
import com.alipay.remoting.DefaultCustomSerializer;
import com.alipay.remoting.InvokeContext;
import com.alipay.remoting.rpc.RequestCommand;
import com.alipay.remoting.rpc.ResponseCommand;
import com.alipay.remoting.rpc.protocol.RpcRequestCommand;
import com.alipay.remoting.rpc.protocol.RpcResponseCommand;
import java.util.Arrays;

/** The client protocol. Bolt sends the messages as raw bytes, bypassing its serialization. */
final class Messages {

    record Request(byte[] body) {}

    /** A status byte, followed by the output. */
    record Response(byte[] bytes) {
        static final Response NOT_LEADER = new Response(new byte[] {1});
        static final Response UNKNOWN_OUTCOME = new Response(new byte[] {2});

        static Response of(byte[] output) {
            byte[] bytes = new byte[1 + output.length];
            System.arraycopy(output, 0, bytes, 1, output.length);
            return new Response(bytes);
        }

        boolean isOk() {
            return bytes[0] == 0;
        }

        boolean isNotLeader() {
            return bytes[0] == NOT_LEADER.bytes[0];
        }

        byte[] output() {
            return Arrays.copyOfRange(bytes, 1, bytes.length);
        }
    }

    private Messages() {}

    /** Registers the codec with Bolt. Idempotent. */
    static void register() {
        for (Class<?> type : new Class<?>[] {Request.class, Response.class}) {
            if (CustomSerializerManager.getCustomSerializer(type.getName()) == null) {
                CustomSerializerManager.registerCustomSerializer(type.getName(), new Codec());
            }
        }
    }

    private static final class Codec extends DefaultCustomSerializer {

        @Override
        public <T extends RequestCommand> boolean serializeContent(T command, InvokeContext context) {
            command.setContent(((Request) ((RpcRequestCommand) command).getRequestObject()).body());
            return true;
        }

        @Override
        public <T extends RequestCommand> boolean deserializeContent(T command) {
            ((RpcRequestCommand) command).setRequestObject(new Request(command.getContent()));
            return true;
        }

        @Override
        public <T extends ResponseCommand> boolean serializeContent(T command) {
            command.setContent(((Response) ((RpcResponseCommand) command).getResponseObject()).bytes());
            return true;
        }

        @Override
        public <T extends ResponseCommand> boolean deserializeContent(T command, InvokeContext context) {
            ((RpcResponseCommand) command).setResponseObject(new Response(command.getContent()));
            return true;
        }
    }
}
