package io.dsfm.service.runtime;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Parses a list of service classes: one name per line, with {@code #} starting a comment. */
final class ServiceList {

    static final String PATH = "META-INF/dsfm/services";

    private ServiceList() {}

    static List<String> parse(byte[] file) {
        return new String(file, charsetOf(file))
                .replace("\uFEFF", "")
                .lines()
                .map(line -> line.split("#", 2)[0].strip())
                .filter(name -> !name.isEmpty())
                .toList();
    }

    /** Windows tools may save UTF-16, with or without a byte order mark. */
    private static Charset charsetOf(byte[] file) {
        if (file.length < 2) {
            return StandardCharsets.UTF_8;
        }
        if (file[0] == 0 || file[0] == (byte) 0xfe) {
            return StandardCharsets.UTF_16BE;
        }
        return file[1] == 0 || file[0] == (byte) 0xff ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_8;
    }
}
