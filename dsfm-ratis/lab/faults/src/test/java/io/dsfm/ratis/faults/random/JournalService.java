package io.dsfm.ratis.faults.random;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Int64Value;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.OnTimer;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Recipient;
import java.util.List;
import java.util.stream.LongStream;

/** The journal as a service. */
@Service(application = "journal", proto = JournalService.Proto.class, timeLimitMillis = JournalService.LIMIT_MILLIS)
public class JournalService {

    /** Above the time of a slow call, which is correct. */
    static final long LIMIT_MILLIS = 4_000;

    /** The next version, which behaves alike. */
    @Service(application = "journal", proto = Proto.class, timeLimitMillis = LIMIT_MILLIS, version = 2)
    public static final class Next extends JournalService {
        public Next(State state) {
            super(state);
        }
    }

    /** A command and a query, from bytes to bytes. */
    public static final class Proto {

        private Proto() {}

        public static FileDescriptor getDescriptor() throws DescriptorValidationException {
            FileDescriptor wrappers = BytesValue.getDescriptor().getFile();
            String type = "." + BytesValue.getDescriptor().getFullName();
            FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder()
                    .setName("journal.proto")
                    .setSyntax("proto3")
                    .addDependency(wrappers.getName());
            var service = file.addServiceBuilder().setName("Journal");
            for (String name : List.of("Append", "Read")) {
                service.addMethodBuilder().setName(name).setInputType(type).setOutputType(type);
            }
            service.getMethodBuilder(1).getOptionsBuilder().setIdempotencyLevel(IdempotencyLevel.NO_SIDE_EFFECTS);
            return FileDescriptor.buildFrom(file.build(), new FileDescriptor[] {wrappers});
        }
    }

    private final Table<Long, Int64Value> numbers;
    private final Table<Long, Int64Value> corruption;

    public JournalService(State state) {
        numbers = state.table("numbers", Keys.LONG, Int64Value.getDefaultInstance());
        corruption = state.table("corruption", Keys.LONG, Int64Value.getDefaultInstance());
    }

    static BytesValue message(byte[] bytes) {
        return BytesValue.of(ByteString.copyFrom(bytes));
    }

    public BytesValue append(BytesValue request, Context context) {
        Call call = Call.in(request.getValue().asReadOnlyByteBuffer());
        if (call.has(Call.THROWS)) {
            throw new FaultyMachine.PlantedException();
        }
        byte[] reply = call.reply((int) numbers.size(), corruption());
        numbers.put(numbers.size(), Int64Value.of(call.number()));
        if (call.corruption() != 0) {
            corruption.put(0L, Int64Value.of(call.corruption()));
        }
        if (call.has(Call.SETS_TIMER)) {
            context.schedule(call.timerDelay(), Int64Value.of(call.number()));
        }
        if (call.has(Call.HAS_PRIVATE_EVENT)) {
            context.emit(Audience.of(new Recipient("", context.clientId())), message(call.event()));
        }
        return message(reply);
    }

    @OnTimer
    public void onDue(Int64Value timer, Context context) {
        context.emit(message(Call.timerEvent(timer.getValue())));
    }

    public BytesValue read(BytesValue request) {
        List<Long> all = LongStream.range(0, numbers.size())
                .mapToObj(place -> numbers.get(place).getValue())
                .toList();
        return message(Call.in(request.getValue().asReadOnlyByteBuffer()).answer(all, corruption()));
    }

    private int corruption() {
        return corruption.contains(0L) ? (int) corruption.get(0L).getValue() : 0;
    }
}
