package io.dsfm.ratis.preflight;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.NearestWord;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Checks the methods that permissions name, because a misspelled one leaves the real one open. A name that is merely
 * unknown is only a warning: it must be possible to restrict a method before its version is activated.
 */
public final class MethodCheck {

    private static final int SERVICE_SCHEMA_FORMAT = 1;

    private MethodCheck() {}

    /** Logs the {@link #warnings}, or throws if a name resembles a method that is open, or if there is no service. */
    public static void require(Set<String> named, Supplier<byte[]> schema) throws ConfigException {
        Set<String> known = named.isEmpty() ? Set.of() : methods(schema.get());
        List<String> open = known.stream().filter(name -> !named.contains(name)).toList();
        for (String name : named) {
            String hint = NearestWord.hint(name, open);
            if (known.isEmpty() || !known.contains(name) && !hint.isEmpty()) {
                String accepted = known.isEmpty()
                        ? "none, because the application is not a service"
                        : known + ", or a method of another version if the permissions also name the similar one";
                throw new ConfigException(
                        new Problem("configuration", "permissions.methods", "found '" + name + "'" + hint, accepted));
            }
        }
        warnings(named, schema).forEach(LoggerFactory.getLogger(MethodCheck.class)::warn);
    }

    /** Describes each named method that the schema lacks. */
    public static List<String> warnings(Set<String> named, Supplier<byte[]> schema) {
        Set<String> known = named.isEmpty() ? Set.of() : methods(schema.get());
        return named.stream()
                .filter(name -> !known.contains(name))
                .map(name -> "'permissions' names an unknown method: method=" + name + ", accepted: " + known)
                .toList();
    }

    /** Reads the .proto files at the start of a service's schema. A node does not have the service library. */
    private static Set<String> methods(byte[] schema) {
        Set<String> names = new TreeSet<>();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(schema))) {
            for (int left = in.read() == SERVICE_SCHEMA_FORMAT ? in.readInt() : 0; left > 0; left--) {
                FileDescriptorProto.parseFrom(in.readNBytes(in.readInt()))
                        .getServiceList()
                        .forEach(service -> service.getMethodList().forEach(method -> names.add(method.getName())));
            }
            return names;
        } catch (IOException | IllegalArgumentException notAService) {
            return Set.of();
        }
    }
}
