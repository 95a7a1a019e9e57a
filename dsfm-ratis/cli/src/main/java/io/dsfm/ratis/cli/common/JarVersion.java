package io.dsfm.ratis.cli.common;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import picocli.CommandLine.IVersionProvider;

/** Reports the DSFM version, from the Maven metadata in this jar, and the JVM version. */
public final class JarVersion implements IVersionProvider {

    private static final String FILE = "/META-INF/maven/io.dsfm/dsfm-cli-unshaded/pom.properties";

    @Override
    public String[] getVersion() throws IOException {
        String java = "Java " + Runtime.version() + ", " + System.getProperty("java.vm.name");
        return new String[] {"dsfm " + ofJar(), java};
    }

    private static String ofJar() throws IOException {
        try (InputStream in = JarVersion.class.getResourceAsStream(FILE)) {
            if (in == null) {
                return "(unknown version: not running from a jar)";
            }
            Properties properties = new Properties();
            properties.load(in);
            return properties.getProperty("version", "(unknown version)");
        }
    }
}
