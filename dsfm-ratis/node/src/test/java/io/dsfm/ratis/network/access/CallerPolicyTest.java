package io.dsfm.ratis.network.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.Network;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Permission;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.config.Tokens;
import io.dsfm.ratis.node.TestGroup;
import io.dsfm.ratis.tls.Caller;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules of docs/guides/callers.md. */
final class CallerPolicyTest {

    private static final String SECRET = "secret";
    private static final Set<Right> CALLS = Set.of(Right.SUBMIT, Right.QUERY);

    @TempDir
    private Path directory;

    private CallerPolicy policy(Network network, Permission... ofCertificates) {
        NodeConfig.Tls tls = new NodeConfig.Tls(
                directory, directory, directory, NodeConfig.ClientCertificates.REQUIRED, List.of(ofCertificates));
        NodeConfig config =
                new TestGroup(directory, "plain").config("n1").with(tls).with(network);
        return new CallerPolicy(config, SECRET, SECRET::equals);
    }

    private static Network withCallers() {
        return Network.DEFAULT.withCallers(true, null);
    }

    private static Network withTokens(Permission... permissions) {
        Tokens tokens =
                new Tokens("issuer", "audience", "keys.json", Duration.ofMinutes(1), false, List.of(permissions));
        return Network.DEFAULT.withCallers(false, tokens);
    }

    private static Caller certificate(String name) {
        return new Caller(name, CALLS, "name=" + name);
    }

    private static boolean mayCall(Caller caller, Right right, String method) {
        return caller.may(right)
                && (caller.methods() == null || caller.methods().test(right, method));
    }

    @Test
    void aCertifiedClientHasItsNameWhateverIsConfigured() {
        CallerPolicy implied = policy(Network.DEFAULT);
        Caller ann = implied.ofConnection(certificate("ann"));

        assertThat(ann.identity()).isEqualTo("ann");
        assertThat(CallerPolicy.callerOf(implied.voucher(ann), "n2")).isEqualTo("ann");
        assertThat(CallerPolicy.callerOf(implied.shardVoucher(ann), "n2")).isEqualTo("ann");
        assertThat(implied.isImplied()).isTrue();
        assertThat(policy(withCallers()).isImplied()).isFalse();
        assertThat(policy(withTokens()).isImplied()).isFalse();
        assertThat(policy(Network.DEFAULT, new Permission("ann", CALLS, List.of("Close")))
                        .isImplied())
                .isFalse();
    }

    @Test
    void aGatewayGetsTheEventsOfTheCallersThatItsPatternsMatchEvenIfTheyHaveNoRights() {
        CallerPolicy policy = policy(
                withTokens(
                        new Permission("token:trader-*", CALLS),
                        new Permission("token:admin", CALLS),
                        Permission.delegate("token:gateway", List.of("token:trader-*", "token:unlisted"))),
                new Permission("*.example.org", CALLS),
                new Permission("dsfm:*", CALLS),
                Permission.delegate("gateway", List.of("*")));
        Caller byCertificate = policy.ofConnection(new Caller("gateway", Set.of(Right.DELEGATE), ""));
        List<String> names = List.of(
                "a.example.org",
                "A.example.org",
                "a b.example.org",
                "unlisted",
                "",
                "dsfm:test/n1",
                "dsfm:shop",
                "token:trader-1",
                "token:trader-\n",
                "token:admin",
                "token:unlisted");

        assertThat(names.stream().filter(byCertificate::mayActFor)).containsExactly("a.example.org", "unlisted");
        assertThat(names.stream().filter(policy.ofToken("gateway")::mayActFor))
                .containsExactly("token:trader-1", "token:unlisted");
        assertThat(names).noneMatch(policy.ofToken("admin")::mayActFor);
        assertThat(policy.reserved()).isEmpty();
    }

    @Test
    void withoutPermissionsNobodyMayDelegate() {
        CallerPolicy policy = policy(withTokens());

        assertThat(policy.ofConnection(Caller.ANYBODY).may(Right.DELEGATE)).isFalse();
        assertThat(policy.ofToken("ann").may(Right.DELEGATE)).isFalse();
        assertThat(policy.ofDelegated("token:ann").rights()).isEmpty();
    }

    @Test
    void aNamedMethodIsReservedForThePermissionsThatNameIt() {
        CallerPolicy policy = policy(
                Network.DEFAULT,
                new Permission("*", CALLS),
                new Permission("admin", Set.of(Right.SUBMIT), List.of("Close")));
        Caller ann = policy.ofConnection(certificate("ann"));
        Caller admin = policy.ofConnection(certificate("admin"));

        assertThat(mayCall(ann, Right.SUBMIT, "Pay")).isTrue();
        assertThat(mayCall(ann, Right.SUBMIT, "Close")).isFalse();
        assertThat(mayCall(admin, Right.SUBMIT, "Pay")).isTrue();
        assertThat(mayCall(admin, Right.SUBMIT, "Close")).isTrue();
        assertThat(mayCall(admin, Right.QUERY, "Close")).isFalse();
    }

    @Test
    void aMethodThatIsReservedForATokenIsClosedToCertificatesButNotToNodes() {
        CallerPolicy policy = policy(withTokens(new Permission("token:admin", CALLS, List.of("Close"))));
        Caller node = new Caller("n2", CALLS, "name=n2", "", "n2", null);

        assertThat(mayCall(policy.ofToken("admin"), Right.SUBMIT, "Close")).isTrue();
        assertThat(mayCall(policy.ofToken("admin"), Right.SUBMIT, "Pay")).isFalse();
        assertThat(mayCall(policy.ofConnection(certificate("ann")), Right.SUBMIT, "Pay"))
                .isTrue();
        assertThat(mayCall(policy.ofConnection(certificate("ann")), Right.SUBMIT, "Close"))
                .isFalse();
        assertThat(mayCall(policy.ofConnection(Caller.ANYBODY), Right.SUBMIT, "Close"))
                .isFalse();
        assertThat(mayCall(policy.ofConnection(node), Right.SUBMIT, "Close")).isTrue();
    }

    @Test
    void withoutAnyPermissionsATokenMayOnlySubmitAndQuery() {
        Caller ann = policy(withTokens()).ofToken("ann");

        assertThat(ann.rights()).isEqualTo(CALLS);
        assertThat(ann.identity()).isEqualTo("token:ann");
        assertThat(ann.keyOwner()).isEqualTo("token:ann");
    }

    @Test
    void thePermissionsOfCertificatesGiveATokenNothing() {
        assertThat(policy(withTokens(), new Permission("*", CALLS))
                        .ofToken("ann")
                        .rights())
                .isEmpty();
    }

    @Test
    void aCertificateCannotPoseAsAToken() {
        Caller posing = policy(withTokens()).ofConnection(certificate("token:ann"));

        assertThat(posing.rights()).isEmpty();
        assertThat(posing.identity()).isEmpty();
    }

    @Test
    void aVoucherNamesItsCallerAndNeedsANodesSecret() {
        CallerPolicy policy = policy(withTokens());
        String voucher = policy.voucher(policy.ofToken("ann lee"));

        assertThat(policy.isGenuine(voucher)).isTrue();
        assertThat(CallerPolicy.callerOf(voucher, "n2")).isEqualTo("token:ann lee");
        assertThat(CallerPolicy.callerOf("", "n2")).isEqualTo("n2");
        assertThat(List.of("guess token:ann", " token:ann", "token:ann", SECRET, ""))
                .noneMatch(policy::isGenuine);
    }
}
