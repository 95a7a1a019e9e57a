package io.dsfm.ratis.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
import java.util.UUID;

/** The real etcd, API server and controllers of Kubernetes, on the machine of a {@link Network}. */
final class ControlPlane {

    private static final String SERVER = "https://" + Network.MACHINE + ":6443";

    private static final String ETCD = "exec etcd --data-dir=$0/etcd --unsafe-no-fsync --log-level=error";
    private static final String API_SERVER = """
            exec kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=$1 --cert-dir=$0 \
                --service-cluster-ip-range=198.51.100.0/24 --token-auth-file=$0/tokens --authorization-mode=RBAC \
                --service-account-key-file=$0/accounts.key --service-account-signing-key-file=$0/accounts.key \
                --service-account-issuer=test --disable-admission-plugins=ServiceAccount""";
    private static final String CONTROLLERS = """
            exec kube-controller-manager --kubeconfig=$0/admin --secure-port=0 --leader-elect=false \
                --controllers=statefulset,disruption,job""";

    private final Host machine;
    private final Path folder;
    private final String token = UUID.randomUUID().toString();
    private final ObjectMapper json = new ObjectMapper();

    ControlPlane(Network network, Path folder) throws Exception {
        this.machine = network.machine();
        this.folder = Files.createDirectories(folder);
        byte[] key = KeyPairGenerator.getInstance("RSA")
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        Files.writeString(
                folder.resolve("accounts.key"),
                "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                        + "\n-----END PRIVATE KEY-----\n");
        Files.writeString(folder.resolve("tokens"), token + ",admin,admin,system:masters\n");
        writeKubeconfig("admin", token);
        start("etcd", ETCD);
        start("api-server", API_SERVER);
        Network.await(
                "the API server is ready",
                () -> machine.run(curl("GET", "/readyz", "")).isGood());
        start("controllers", CONTROLLERS);
    }

    private void start(String name, String script) throws IOException {
        machine.start(name, List.of("sh", "-c", script, folder.toString(), Network.MACHINE));
    }

    /** The kubeconfig file of the administrator. */
    Path admin() {
        return folder.resolve("admin");
    }

    /** Returns a kubeconfig file with the permissions of a service account. */
    Path kubeconfig(String account) throws Exception {
        JsonNode issued = call("POST", "serviceaccounts/" + account + "/token", "{}");
        return writeKubeconfig(account, issued.at("/status/token").asText());
    }

    private Path writeKubeconfig(String name, String userToken) throws IOException {
        return Files.writeString(folder.resolve(name), """
                apiVersion: v1
                kind: Config
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: test}}]
                clusters: [{name: test, cluster: {server: '%s', certificate-authority: apiserver.crt}}]
                users: [{name: test, user: {token: '%s'}}]
                """.formatted(SERVER, userToken));
    }

    /** Calls the core API for a resource in the default namespace. */
    JsonNode call(String method, String resource, String body) throws Exception {
        List<String> command = curl(method, "/api/v1/namespaces/default/" + resource, body);
        return json.readTree(machine.output(command.toArray(String[]::new)));
    }

    private List<String> curl(String method, String path, String body) {
        return List.of(
                "curl",
                "--silent",
                "--fail-with-body",
                "--cacert",
                folder + "/apiserver.crt",
                "--oauth2-bearer",
                token,
                "--header",
                "Content-Type: application/" + (method.equals("PATCH") ? "strategic-merge-patch+json" : "json"),
                "--request",
                method,
                "--data",
                body,
                SERVER + path);
    }
}
