package io.dsfm.ratis.peers;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;

/** Measures the round trip between two network namespaces, with a process in each. */
public final class RoundTripProbe {

    static final String RESULT = "BENCH probe ";

    /** The namespaces are private, so the port is free. */
    private static final int PORT = 7000;

    private static final int ROUND_TRIPS = 301;
    private static final int TIMEOUT_MILLIS = 10_000;

    private interface Exchange {
        void run() throws IOException;
    }

    private RoundTripProbe() {}

    /**
     * Without arguments, answers one probe. With a host, probes it, and prints the median round trips over TCP and UDP
     * in microseconds.
     */
    public static void main(String[] args) throws IOException {
        if (args.length == 0) {
            echo();
        } else {
            probe(new InetSocketAddress(args[0], PORT));
        }
    }

    private static void echo() throws IOException {
        try (ServerSocket server = new ServerSocket(PORT);
                DatagramSocket udp = new DatagramSocket(PORT)) {
            System.out.println(ServerMain.READY);
            try (Socket tcp = server.accept()) {
                for (int i = 0; i < ROUND_TRIPS; i++) {
                    tcp.getOutputStream().write(tcp.getInputStream().read());
                }
            }
            DatagramPacket packet = new DatagramPacket(new byte[1], 1);
            for (int i = 0; i < ROUND_TRIPS; i++) {
                udp.receive(packet);
                udp.send(packet);
            }
        }
    }

    private static void probe(InetSocketAddress address) throws IOException {
        try (Socket tcp = new Socket();
                DatagramSocket udp = new DatagramSocket()) {
            tcp.connect(address, TIMEOUT_MILLIS);
            tcp.setSoTimeout(TIMEOUT_MILLIS);
            udp.setSoTimeout(TIMEOUT_MILLIS);
            double tcpMicros = medianMicros(() -> {
                tcp.getOutputStream().write(0);
                if (tcp.getInputStream().read() < 0) {
                    throw new IOException("the connection was closed");
                }
            });
            DatagramPacket packet = new DatagramPacket(new byte[1], 1, address);
            double udpMicros = medianMicros(() -> {
                udp.send(packet);
                udp.receive(packet);
            });
            System.out.println(RESULT + tcpMicros + " " + udpMicros);
        }
    }

    private static double medianMicros(Exchange exchange) throws IOException {
        long[] nanos = new long[ROUND_TRIPS];
        for (int i = 0; i < nanos.length; i++) {
            long startNanos = System.nanoTime();
            exchange.run();
            nanos[i] = System.nanoTime() - startNanos;
        }
        Arrays.sort(nanos);
        return nanos[nanos.length / 2] / 1e3;
    }
}
