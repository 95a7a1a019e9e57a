package io.dsfm.bench.variants;

import com.google.protobuf.ByteString;
import io.dsfm.bench.variants.proto.Document;
import io.dsfm.bench.variants.proto.DocumentsProto;
import io.dsfm.bench.variants.proto.PutReply;
import io.dsfm.bench.variants.proto.PutRequest;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import java.util.SplittableRandom;

/** A service that stores incompressible documents of 4 KiB, on either storage engine. */
@Service(application = DocumentTable.APPLICATION, proto = DocumentsProto.class, version = 1)
public final class DocumentTable {

    public static final String APPLICATION = "document-table";

    private static final int DOCUMENT_BYTES = 4 << 10;

    private final Table<Long, Document> documents;

    public DocumentTable(State state) {
        documents = state.table("documents", Keys.LONG, Document.getDefaultInstance());
    }

    public PutReply put(PutRequest request, Context context) {
        SplittableRandom random = new SplittableRandom(request.getSeed());
        byte[] content = new byte[DOCUMENT_BYTES];
        for (long i = 0; i < request.getCount(); i++) {
            random.nextBytes(content);
            documents.put(
                    request.getFirstKey() + i,
                    Document.newBuilder()
                            .setContent(ByteString.copyFrom(content))
                            .build());
        }
        return PutReply.getDefaultInstance();
    }
}
