package io.dsfm.ratis.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FreePortsTest {

    @Test
    void givesNoPortTwice() {
        List<Integer> ports = new ArrayList<>(FreePorts.find(20));
        ports.addAll(FreePorts.find(20));

        assertThat(ports).hasSize(40).doesNotHaveDuplicates();
    }

    @Test
    void givesPortsThatConnectionsOfOthersAreNotGiven() {
        assertThat(FreePorts.find(20)).allMatch(port -> port >= 20_000 && port < 32_768);
    }

    /** A copy of the class stands for another process, and starts its search at the same port as the first did. */
    @Test
    void givesNoPortThatAnotherProcessWasGiven() throws Exception {
        URL[] classes = {FreePorts.class.getProtectionDomain().getCodeSource().getLocation()};
        List<Object> ports = new ArrayList<>();
        try (URLClassLoader first = new URLClassLoader(classes, null);
                URLClassLoader second = new URLClassLoader(classes, null)) {
            for (ClassLoader process : List.of(first, second)) {
                Method find = process.loadClass(FreePorts.class.getName()).getMethod("find", int.class);
                ports.addAll((List<?>) find.invoke(null, 60));
            }
        }

        assertThat(ports).hasSize(120).doesNotHaveDuplicates();
    }

    @Test
    void givesPortsThatCanBeBoundAtOnce() throws IOException {
        for (int port : FreePorts.find(3)) {
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                assertThat(socket.getLocalPort()).isEqualTo(port);
            }
        }
    }
}
