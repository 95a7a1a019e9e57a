package io.dsfm.export.system;

import com.google.gson.Gson;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.dsfm.service.Service;
import java.io.File;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prepares commands of the real {@code dsfm} launcher, with the packaged jars and the {@link FeeLedger}. */
final class Launcher {

    /** For JVMs that live for seconds. */
    static final List<String> QUICK_START =
            List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:MetaspaceSize=128m", "-XX:-UsePerfData");

    private static final Path DSFM = Path.of("../../../dsfm").toAbsolutePath().normalize();

    private Launcher() {}

    static ProcessBuilder dsfm(List<String> flags, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(DSFM.toString()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("DSFM_"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("DSFM_CACHE", "off");
        builder.environment().put("DSFM_JAVA_OPTS", String.join(" ", flags));
        builder.environment()
                .put(
                        "DSFM_CLASSPATH",
                        Stream.of(Service.class, Message.class, JsonFormat.class, Gson.class, FeeLedger.class)
                                .map(Launcher::location)
                                .collect(Collectors.joining(File.pathSeparator)));
        return builder;
    }

    private static String location(Class<?> type) {
        URL url = type.getProtectionDomain().getCodeSource().getLocation();
        return Path.of(URI.create(url.toString())).toString();
    }
}
