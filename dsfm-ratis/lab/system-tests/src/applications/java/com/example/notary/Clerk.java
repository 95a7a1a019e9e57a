package com.example.notary;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.luben.zstd.Zstd;
import java.io.IOException;
import java.sql.SQLException;
import java.util.HexFormat;

/** Turns a request into an entry of the register. Jackson parses it, and Zstandard's native library compresses it. */
public final class Clerk {

    private static final ObjectMapper JSON = new ObjectMapper();

    static {
        System.out.println("notary: static initializer");
    }

    /** The key is in X.509 encoding, as hexadecimal digits. */
    public record Request(String owner, String key) {}

    private final Statistics statistics = Statistics.INSTANCE;

    public String examine(String json) {
        statistics.onRequest();
        try {
            Request request = JSON.readValue(json, Request.class);
            boolean isValid = PublicKeys.isValid(HexFormat.of().parseHex(request.key()));
            byte[] compressed = Zstd.compress(request.owner().getBytes(UTF_8));
            return "soundex=" + Names.soundex(request.owner()) + " valid=" + isValid + " bytes=" + compressed.length;
        } catch (IOException | SQLException | ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }
}
