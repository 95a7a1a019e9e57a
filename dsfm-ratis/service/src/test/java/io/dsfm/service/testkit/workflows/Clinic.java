package io.dsfm.service.testkit.workflows;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Timestamp;
import io.dsfm.service.Context;
import io.dsfm.service.Service;
import io.dsfm.service.State;

/** Six calls lead from a new doctor to a dispensed prescription. */
@Service(application = "clinic", proto = ClinicProto.class, name = "Clinic")
public final class Clinic extends Workflow {

    public Clinic(State state) {
        super(state);
    }

    public RegisterReply register(RegisterRequest request, Context context) {
        String mrn = create("patient", request.getFullName(), request.getBirthYear(), context);
        return RegisterReply.newBuilder().setPatient(patient(mrn)).build();
    }

    public HireReply hire(HireRequest request, Context context) {
        String id = create("doctor", request.getFullName(), 0, context);
        return HireReply.newBuilder().setStaffNumber(Long.parseLong(id)).build();
    }

    public OpenSlotsReply openSlots(OpenSlotsRequest request, Context context) {
        find("doctor", String.valueOf(request.getDoctor()));
        OpenSlotsReply.Builder reply = OpenSlotsReply.newBuilder();
        for (int hour = 1; hour <= 3; hour++) {
            long seconds = context.now().getEpochSecond() + hour * 3_600L;
            reply.addSlots(Slot.newBuilder()
                    .setToken(create("slot", "", seconds, context))
                    .setStart(Timestamp.newBuilder().setSeconds(seconds)));
        }
        return reply.build();
    }

    public Empty book(BookRequest request, Context context) {
        find("patient", request.getPatientMrn());
        require(take("slot", request.getSlot(), context).getNumber()
                == request.getStart().getSeconds());
        context.emit(Booked.newBuilder()
                .setConfirmation(create("booking", request.getPatientMrn(), 0, context))
                .build());
        return DONE;
    }

    public Empty cancel(CancelBookingRequest request, Context context) {
        take("booking", request.getBookingCode(), context);
        return DONE;
    }

    public Visit arrive(ArriveRequest request, Context context) {
        require(take("booking", request.getBookingCode(), context).getText().equals(request.getMrn()));
        return Visit.newBuilder()
                .setId(create("visit", "", context.sequence(), context))
                .setRevision(context.sequence())
                .build();
    }

    public PrescribeReply prescribe(PrescribeRequest request, Context context) {
        Entity visit = find("visit", request.getVisitId());
        require(visit.getNumber() == request.getRevision() && request.getFormValue() > 0);
        entities.put(
                request.getVisitId(),
                visit.toBuilder().setNumber(context.sequence()).build());
        String id = create("prescription", "", request.getFormValue(), context);
        return PrescribeReply.newBuilder()
                .setBarcode(ByteString.copyFromUtf8(id))
                .setRevision(context.sequence())
                .build();
    }

    public Empty dispense(DispenseRequest request, Context context) {
        require(take("prescription", request.getPrescription().toStringUtf8(), context)
                        .getNumber()
                == request.getFormValue());
        return DONE;
    }

    public Patient chart(ChartRequest request) {
        return patient(request.getMrn());
    }

    private Patient patient(String mrn) {
        return Patient.newBuilder()
                .setMrn(mrn)
                .setFullName(find("patient", mrn).getText())
                .build();
    }
}
