package example.names;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.EnumValue;
import com.google.protobuf.TextFormat;
import io.dsfm.service.Code;
import io.dsfm.service.Keys;
import io.dsfm.service.Rejection;
import io.dsfm.service.Service;
import io.dsfm.service.ShardKey;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import java.util.concurrent.atomic.AtomicReference;

/** A sharded service that stores a name under a number, once. It borrows a message with those two fields, and needs no protoc. */
@Service(application = "names", proto = Names.Proto.class)
public class Names {

    /** Runs once, when the name "trigger" is added. */
    public static final AtomicReference<Runnable> TRIGGER = new AtomicReference<>(() -> {});

    private final Table<Long, EnumValue> names;

    public Names(State state) {
        names = state.table("names", Keys.LONG, EnumValue.getDefaultInstance());
    }

    @ShardKey("number")
    public EnumValue add(EnumValue request) {
        if (request.getName().equals("trigger")) {
            TRIGGER.getAndSet(() -> {}).run();
        }
        if (request.getName().startsWith("taken") || names.get((long) request.getNumber()) != null) {
            throw new Rejection(Code.ALREADY_EXISTS, "taken");
        }
        return put(request);
    }

    @ShardKey(ShardKey.NONE)
    public EnumValue put(EnumValue request) {
        names.put((long) request.getNumber(), request);
        return request;
    }

    @ShardKey("number")
    public EnumValue find(EnumValue request) {
        EnumValue found = names.get((long) request.getNumber());
        if (found == null) {
            throw new Rejection(Code.NOT_FOUND, "no such number");
        }
        return found;
    }

    /** Stands in for the class that protoc generates. */
    public static final class Proto {
        private static final String FILE = """
                name: 'names.proto' syntax: 'proto3' dependency: 'google/protobuf/type.proto'
                service {
                  name: 'Names'
                  method { name: 'Add' input_type: 'ROW' output_type: 'ROW' }
                  method { name: 'Put' input_type: 'ROW' output_type: 'ROW' }
                  method { name: 'Find' input_type: 'ROW' output_type: 'ROW' options { idempotency_level: NO_SIDE_EFFECTS } }
                }
                """.replace("ROW", ".google.protobuf.EnumValue");

        private Proto() {}

        public static FileDescriptor getDescriptor() throws TextFormat.ParseException, DescriptorValidationException {
            FileDescriptor[] imports = {EnumValue.getDescriptor().getFile()};
            return FileDescriptor.buildFrom(TextFormat.parse(FILE, FileDescriptorProto.class), imports);
        }
    }
}
