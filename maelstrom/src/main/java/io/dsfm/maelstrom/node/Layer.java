package io.dsfm.maelstrom.node;

import com.google.protobuf.ByteString;
import io.dsfm.maelstrom.protocol.ErrorCode;
import io.dsfm.maelstrom.workload.Request;
import io.dsfm.maelstrom.workload.RequestException;
import io.dsfm.maelstrom.workload.hash.HashProvider;
import io.dsfm.maelstrom.workload.service.ListService;
import io.dsfm.maelstrom.workload.service.proto.Item;
import io.dsfm.maelstrom.workload.service.proto.Items;
import io.dsfm.maelstrom.workload.service.proto.ListsProto;
import io.dsfm.maelstrom.workload.service.proto.Operation;
import io.dsfm.maelstrom.workload.service.proto.TransactReply;
import io.dsfm.maelstrom.workload.service.proto.TransactRequest;
import io.dsfm.maelstrom.workload.store.ReplyCodec;
import io.dsfm.maelstrom.workload.store.Result;
import io.dsfm.maelstrom.workload.store.Status;
import io.dsfm.maelstrom.workload.store.Step;
import io.dsfm.maelstrom.workload.store.StepCodec;
import io.dsfm.maelstrom.workload.tree.TreeProvider;
import io.dsfm.service.Services;
import io.dsfm.service.client.RejectedException;
import io.dsfm.service.client.ServiceCodec;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.List;

/**
 * The API on which the replicated store is written, with the encoding of its inputs and replies.
 *
 * <p>Threading: stateless.
 */
enum Layer {
    /** The hand-written variants, which serve all workloads. */
    SPI {
        @Override
        List<StateMachineProvider> providers() {
            return List.of(new TreeProvider(), new HashProvider());
        }

        @Override
        byte[] encode(List<Step> steps) {
            return StepCodec.encode(steps);
        }

        @Override
        List<Result> decode(byte[] reply) throws RequestException {
            ReplyCodec.Reply decoded = ReplyCodec.decode(reply);
            if (decoded.status() != Status.OK) {
                throw ErrorMapping.of(decoded.status());
            }
            return decoded.results();
        }
    },

    /** {@link ListService} on heap tables, which serves only {@link #SERVICE_WORKLOAD}. */
    SERVICE {
        @Override
        List<StateMachineProvider> providers() {
            return List.of(Services.variant(ListService.class, SERVICE_VARIANT));
        }

        @Override
        byte[] encode(List<Step> steps) throws RequestException {
            TransactRequest.Builder request = TransactRequest.newBuilder();
            for (Step step : steps) {
                if (!Request.isListAppend(step)) {
                    throw new RequestException(
                            ErrorCode.NOT_SUPPORTED, "DSFM_LAYER=service supports only " + SERVICE_WORKLOAD);
                }
                Operation.Builder operation =
                        request.addOperationsBuilder().setKey(step.key().text());
                if (step instanceof Step.Append append) {
                    operation.setAppend(Item.newBuilder().setValue(ByteString.copyFrom(append.item())));
                }
            }
            return Lists.CODEC.encode("Transact", request.build());
        }

        @Override
        List<Result> decode(byte[] reply) throws RequestException {
            try {
                return Lists.CODEC.reply(reply, TransactReply.class).getResultsList().stream()
                        .map(Lists::result)
                        .toList();
            } catch (RejectedException e) { // a rejected call changes nothing
                throw new RequestException(ErrorCode.ABORT, e.code() + ": " + e.getMessage());
            }
        }
    };

    static final String SERVICE_WORKLOAD = "txn-list-append";
    static final String SERVICE_VARIANT = "heap";

    /** Loads the service's classes only if that layer is used. */
    private static final class Lists {
        static final ServiceCodec CODEC = ServiceCodec.of(ListsProto.class);

        static Result result(Items list) {
            return new Result.Sequence(list.getItemsList().stream()
                    .map(item -> item.getValue().toByteArray())
                    .toList());
        }
    }

    abstract List<StateMachineProvider> providers();

    abstract byte[] encode(List<Step> steps) throws RequestException;

    boolean isRejection(byte[] reply) {
        try {
            decode(reply);
            return false;
        } catch (RequestException e) {
            return true;
        }
    }

    /**
     * Decodes the result of each step.
     *
     * @throws RequestException if the store rejected the input
     */
    abstract List<Result> decode(byte[] reply) throws RequestException;
}
