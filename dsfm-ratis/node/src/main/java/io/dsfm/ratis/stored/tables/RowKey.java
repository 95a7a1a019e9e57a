package io.dsfm.ratis.stored.tables;

import com.google.protobuf.ByteString;

/** Names a row of a service. */
public record RowKey(String table, ByteString key) {

    public RowKey(String table, byte[] key) {
        this(table, ByteString.copyFrom(key));
    }

    public byte[] bytes() {
        return key.toByteArray();
    }
}
