package io.dsfm.ratis.cli.pairs;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.EnumValue;
import com.google.protobuf.TypeProto;
import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.OnReply;
import io.dsfm.service.Outcome;
import io.dsfm.service.Rejection;
import io.dsfm.service.Service;
import io.dsfm.service.ShardKey;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import java.util.ArrayList;
import java.util.List;

/**
 * Pays numbers to other groups, and keeps a journal of credits and replies. Its only message is a name with a number, which
 * Protobuf happens to have, so that this module needs no protoc.
 */
@Service(application = "teller", proto = Teller.class)
public final class Teller {

    /** The receiver rejects its multiples. */
    static final int REFUSED = 5;

    /** Its reply handler fails until the next number has had its reply. */
    static final int UNLUCKY = 13;

    private static final FileDescriptor FILE = describe();

    private final Table<Long, EnumValue> journal;

    public Teller(State state) {
        journal = state.table("journal", Keys.LONG, EnumValue.getDefaultInstance());
    }

    public static FileDescriptor getDescriptor() {
        return FILE;
    }

    @ShardKey(ShardKey.NONE)
    public EnumValue pay(EnumValue request, Context context) {
        context.send(request.getName(), "Credit", request);
        return request;
    }

    @ShardKey(ShardKey.NONE)
    public EnumValue credit(EnumValue request) {
        if (request.getNumber() % REFUSED == 0) {
            throw new Rejection(Code.NOT_FOUND, "no such account");
        }
        return write("credited", request.getNumber());
    }

    @OnReply
    public void onCredit(EnumValue request, Outcome<EnumValue> outcome) {
        if (request.getNumber() == UNLUCKY && !entries().contains("paid" + (UNLUCKY + 1))) {
            throw new Rejection(Code.FAILED_PRECONDITION, "not yet");
        }
        if (outcome.isOk()) {
            write("paid", outcome.response().getNumber());
        } else {
            write("refunded", request.getNumber());
        }
    }

    /** Returns the journal in the name, as in {@code paid1 credited2}. */
    @ShardKey(ShardKey.NONE)
    public EnumValue read(EnumValue request) {
        return EnumValue.newBuilder().setName(String.join(" ", entries())).build();
    }

    private List<String> entries() {
        List<String> entries = new ArrayList<>();
        for (long key = 0; key < journal.size(); key++) {
            entries.add(journal.get(key).getName() + journal.get(key).getNumber());
        }
        return entries;
    }

    private EnumValue write(String what, int number) {
        EnumValue entry = EnumValue.newBuilder().setName(what).setNumber(number).build();
        journal.put(journal.size(), entry);
        return entry;
    }

    private static FileDescriptor describe() {
        String type = "." + EnumValue.getDescriptor().getFullName();
        ServiceDescriptorProto.Builder service =
                ServiceDescriptorProto.newBuilder().setName("Teller");
        for (String method : List.of("Pay", "Credit", "Read")) {
            service.addMethodBuilder().setName(method).setInputType(type).setOutputType(type);
        }
        FileDescriptorProto file = FileDescriptorProto.newBuilder()
                .setName("teller.proto")
                .setSyntax("proto3")
                .addDependency(TypeProto.getDescriptor().getName())
                .addService(service)
                .build();
        try {
            return FileDescriptor.buildFrom(file, new FileDescriptor[] {TypeProto.getDescriptor()});
        } catch (DescriptorValidationException e) {
            throw new IllegalStateException(e);
        }
    }
}
