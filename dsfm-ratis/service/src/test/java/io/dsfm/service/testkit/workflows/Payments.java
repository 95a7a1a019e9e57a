package io.dsfm.service.testkit.workflows;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import io.dsfm.service.Context;
import io.dsfm.service.Service;
import io.dsfm.service.State;

/** An authorization is captured or voided once. A capture must repeat its merchant and currency, and may be refunded once. */
public abstract class Payments extends Workflow {

    Payments(State state) {
        super(state);
    }

    String hold(AuthorizeRequest request, Context context) {
        require(request.getAmount() > 0
                && !request.getMerchant().isEmpty()
                && !request.getCurrency().isEmpty());
        return create(
                "authorization", request.getMerchant() + "/" + request.getCurrency(), request.getAmount(), context);
    }

    String settle(String id, String merchant, String currency, long amount, Context context) {
        Entity authorization = take("authorization", id, context);
        require(authorization.getText().equals(merchant + "/" + currency));
        require(amount > 0 && amount <= authorization.getNumber());
        return create("capture", "", amount, context);
    }

    Empty payBack(String id, long amount, Context context) {
        Entity capture = take("capture", id, context);
        require(amount > 0 && amount <= capture.getNumber());
        return DONE;
    }

    Empty cancel(String id, Context context) {
        take("authorization", id, context);
        return DONE;
    }

    static Reference reference(String id) {
        return Reference.newBuilder()
                .setRegion("eu-west")
                .setSerial(Long.parseLong(id))
                .build();
    }

    static String id(Reference reference) {
        require(reference.getRegion().equals("eu-west"));
        return String.valueOf(reference.getSerial());
    }

    @Service(application = "payments", proto = PaymentsProto.class, name = "LongPayments")
    public static final class LongIds extends Payments {
        public LongIds(State state) {
            super(state);
        }

        public LongAuthorized authorize(AuthorizeRequest request, Context context) {
            return LongAuthorized.newBuilder()
                    .setId(Long.parseLong(hold(request, context)))
                    .build();
        }

        public LongCaptured capture(LongCaptureRequest request, Context context) {
            String id = settle(
                    String.valueOf(request.getPaymentId()),
                    request.getMerchant(),
                    request.getCurrency(),
                    request.getAmount(),
                    context);
            return LongCaptured.newBuilder().setId(Long.parseLong(id)).build();
        }

        public Empty refund(LongRefundRequest request, Context context) {
            return payBack(String.valueOf(request.getCaptureId()), request.getAmount(), context);
        }

        public Empty void_(LongVoidRequest request, Context context) {
            return cancel(String.valueOf(request.getPaymentId()), context);
        }
    }

    @Service(application = "payments", proto = PaymentsProto.class, name = "TextPayments")
    public static final class TextIds extends Payments {
        public TextIds(State state) {
            super(state);
        }

        public TextAuthorized authorize(AuthorizeRequest request, Context context) {
            return TextAuthorized.newBuilder()
                    .setPaymentId(hold(request, context))
                    .build();
        }

        public TextCaptured capture(TextCaptureRequest request, Context context) {
            String id = settle(
                    request.getPaymentId(), request.getMerchant(), request.getCurrency(), request.getAmount(), context);
            return TextCaptured.newBuilder().setCaptureId(id).build();
        }

        public Empty refund(TextRefundRequest request, Context context) {
            return payBack(request.getCaptureId(), request.getAmount(), context);
        }

        public Empty void_(TextVoidRequest request, Context context) {
            return cancel(request.getPaymentId(), context);
        }
    }

    @Service(application = "payments", proto = PaymentsProto.class, name = "BytesPayments")
    public static final class ByteIds extends Payments {
        public ByteIds(State state) {
            super(state);
        }

        public BytesAuthorized authorize(AuthorizeRequest request, Context context) {
            return BytesAuthorized.newBuilder()
                    .setAuthorization(ByteString.copyFromUtf8(hold(request, context)))
                    .build();
        }

        public BytesCaptured capture(BytesCaptureRequest request, Context context) {
            String id = settle(
                    request.getAuthorization().toStringUtf8(),
                    request.getMerchant(),
                    request.getCurrency(),
                    request.getAmount(),
                    context);
            return BytesCaptured.newBuilder().setId(ByteString.copyFromUtf8(id)).build();
        }

        public Empty refund(BytesRefundRequest request, Context context) {
            return payBack(request.getCaptureId().toStringUtf8(), request.getAmount(), context);
        }

        public Empty void_(BytesVoidRequest request, Context context) {
            return cancel(request.getAuthorization().toStringUtf8(), context);
        }
    }

    @Service(application = "payments", proto = PaymentsProto.class, name = "NestedPayments")
    public static final class NestedIds extends Payments {
        public NestedIds(State state) {
            super(state);
        }

        public NestedAuthorized authorize(AuthorizeRequest request, Context context) {
            return NestedAuthorized.newBuilder()
                    .setAuthorization(reference(hold(request, context)))
                    .build();
        }

        public NestedCaptured capture(NestedCaptureRequest request, Context context) {
            String id = settle(
                    id(request.getAuthorization()),
                    request.getMerchant(),
                    request.getCurrency(),
                    request.getAmount(),
                    context);
            return NestedCaptured.newBuilder().setId(reference(id)).build();
        }

        public Empty refund(NestedRefundRequest request, Context context) {
            return payBack(id(request.getCapture()), request.getAmount(), context);
        }

        public Empty void_(NestedVoidRequest request, Context context) {
            return cancel(id(request.getAuthorization()), context);
        }
    }

    @Service(application = "payments", proto = PaymentsProto.class, name = "RenamedPayments")
    public static final class Renamed extends Payments {
        public Renamed(State state) {
            super(state);
        }

        public Approval authorize(AuthorizeRequest request, Context context) {
            return Approval.newBuilder().setToken(hold(request, context)).build();
        }

        public Confirmation capture(Settlement request, Context context) {
            String id =
                    settle(request.getReference(), request.getSeller(), request.getUnit(), request.getCents(), context);
            return Confirmation.newBuilder().setCode(id).build();
        }

        public Empty refund(Reversal request, Context context) {
            return payBack(request.getOriginal(), request.getCents(), context);
        }

        public Empty void_(Cancellation request, Context context) {
            return cancel(request.getReference(), context);
        }
    }
}
