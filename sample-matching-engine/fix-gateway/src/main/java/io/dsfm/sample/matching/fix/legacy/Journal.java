package io.dsfm.sample.matching.fix.legacy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/** Reads the file, which is one record after a SIGTERM: its length, the length's complement, a checksum and the snapshot. */
public final class Journal {

    private static final int HEADER_BYTES = 3 * Integer.BYTES;

    private static final String PACKAGE = Journal.class.getPackageName();
    private static final String OLD_PACKAGE = PACKAGE.replaceFirst("\\.legacy$", "");
    private static final ObjectInputFilter OWN_CLASSES = ObjectInputFilter.Config.createFilter(
            OLD_PACKAGE.replaceFirst("fix$", "**") + ";java.lang.*;java.math.*;java.util.*;!*");

    private static final String NOT_STOPPED =
            "its gateway did not stop cleanly; start that gateway again, and stop it with"
                    + " SIGTERM while the group is available";

    private Journal() {}

    /** Fails with a message for the operator. */
    public static State read(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        int length = bytes.limit() > HEADER_BYTES ? bytes.getInt(0) : 0;
        if (length <= 0
                || length > bytes.limit() - HEADER_BYTES
                || bytes.getInt(2 * Integer.BYTES) != checksum(bytes, length)) {
            throw new IOException("it is damaged");
        }
        if (length < bytes.limit() - HEADER_BYTES) {
            throw new IOException(NOT_STOPPED);
        }
        try (var objects = new RenamingStream(new ByteArrayInputStream(bytes.array(), HEADER_BYTES, length))) {
            objects.setObjectInputFilter(OWN_CLASSES);
            State state = (State) objects.readObject();
            if (!state.traders().values().stream().allMatch(Journal::isIdle)) {
                throw new IOException(NOT_STOPPED);
            }
            return state;
        } catch (ClassNotFoundException e) {
            throw new IOException(NOT_STOPPED, e); // the classes of unanswered requests
        }
    }

    private static boolean isIdle(Trader trader) {
        return trader.waiting().isEmpty() && trader.inFlight().isEmpty();
    }

    private static int checksum(ByteBuffer bytes, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.slice(HEADER_BYTES, length));
        return (int) checksum.getValue();
    }

    private static final class RenamingStream extends ObjectInputStream {

        RenamingStream(InputStream in) throws IOException {
            super(in);
        }

        @Override
        protected Class<?> resolveClass(ObjectStreamClass written) throws IOException, ClassNotFoundException {
            String name = written.getName();
            return name.startsWith(OLD_PACKAGE + ".")
                    ? Class.forName(PACKAGE + name.substring(OLD_PACKAGE.length()))
                    : super.resolveClass(written);
        }
    }
}
