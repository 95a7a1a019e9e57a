package io.dsfm.system;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A SeaweedFS server on loopback ports, which checks signatures. */
final class S3Server implements AutoCloseable {

    private static final String IDENTITIES = """
            {"identities": [{"name": "test", "credentials": [{"accessKey": "key", "secretKey": "secret"}], "actions": ["Admin"]}]}
            """;

    private final Workspace workspace;
    private final Program server;
    private final String endpoint;

    /** Starts the server without waiting for it. */
    S3Server(Path directory) throws IOException, InterruptedException {
        workspace = new Workspace(directory);
        workspace.write("identities.json", IDENTITIES);
        assumeTrue(shell("command -v weed").process().waitFor() == 0, "no weed on the PATH; .ci/run installs it");
        List<Integer> ports = FreePorts.find(8);
        endpoint = "http://127.0.0.1:" + ports.get(0);
        server = shell("""
                exec weed -logtostderr server -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -s3 -s3.config=identities.json \
                -s3.port=%d -s3.port.grpc=%d -master.port=%d -master.port.grpc=%d -volume.port=%d -volume.port.grpc=%d \
                -filer.port=%d -filer.port.grpc=%d -s3.port.iceberg=0 -master.telemetry=false -master.peers=none \
                -master.volumeSizeLimitMB=64 -volume.max=32 -volume.minFreeSpace=0 -s3.localSocket=s3.sock -filer.localSocket=filer.sock
                """.formatted(ports.toArray()));
    }

    void createBucket(String name) throws IOException, InterruptedException {
        request("PUT", name);
    }

    String get(String path) throws IOException, InterruptedException {
        return request("GET", path);
    }

    private String request(String method, String path) throws IOException, InterruptedException {
        return shell(
                        "curl -fsS --noproxy '*' --retry 150 --retry-delay 1 --retry-all-errors --aws-sigv4 aws:amz:us-east-1:s3"
                                + " -u key:secret -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' -X " + method + " "
                                + endpoint + "/" + path)
                .finish();
    }

    /** Returns a client's variables, as shell assignments. */
    String variables() {
        return "AWS_ENDPOINT_URL=" + endpoint
                + " AWS_ACCESS_KEY_ID=key AWS_SECRET_ACCESS_KEY=secret AWS_EC2_METADATA_DISABLED=true";
    }

    void signal(String name) throws IOException, InterruptedException {
        shell("kill -" + name + " " + server.process().pid()).finish();
    }

    private Program shell(String command) throws IOException {
        return workspace.start(Map.of(), "bash", "-c", command);
    }

    @Override
    public void close() {
        server.close();
    }
}
