package io.dsfm.ratis.api;

import io.dsfm.ratis.config.Right;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What each right may see, and what each route needs. {@link AccessMatrixTest} checks both against a node.
 *
 * <p>To add a route, add a row to its port's table:
 *
 * <pre>
 * route | request | who is admitted | the secrets that the route shows to at least one caller
 * </pre>
 *
 * <p>The request is in Protobuf's text format, where {@code @Name} stands for the envelope of a call to that method of
 * {@link Vault}. Any one of the listed rights admits a caller. {@code all} admits every authenticated caller, {@code open}
 * even others, and an empty cell nobody.
 */
final class AccessMatrix {

    /** By the field of {@code ClientFrame}, with a certificate and with a token. A submit is sent in a session of its own, unless it names a client. */
    static final List<Row> CLIENT_PORT = rows("""
        hello         | magic: 0x4453464d protocol_version: 1 | all |
        ping          |                                       | all |
        status        |                                       | all | diverged_request diverged_reply caller
        status        | brief: true                           | all | diverged_request diverged_reply caller
        history       | schema_of: 0                          | all |
        stream_credit | subscription_id: 9 credit_bytes: 1    | all |
        unsubscribe   | subscription_id: 9                    | all |
        open_session  | client_id: 0                          | submit |
        open_session  | client_id: 7                          |        |
        keep_alive    |                                       | submit |
        submit        | requests {input: @Store}              | submit |
        submit        | requests {input: @Store idempotency_key: @KEY} | submit |
        submit        | requests {input: @Read}               |        |
        submit        | requests {input: @Audit}              |        |
        submit        | requests {input: @Wipe}               |        |
        submit        | requests {client_id: 7 skip: true}    |        |
        query         | query: @Read                          | query   | row
        query         | query: @Read here: true               | query   | row
        query         | query: @Store                         | query   |
        query         | query: @Audit                         |         |
        query         | tables {table: 'rows'}                | inspect | row
        inputs        | from_index: @INDEX                    | inspect | request diverged_request caller idempotency_key
        subscribe     | subscription_id: 1 from_sequence: 1 credit_bytes: 999999 | follow | reply event rejection
        differences   |                                       | administer deploy |
        try_version   | version: 1                            | administer deploy |
        activate      | version: 1                            | administer deploy |
        deploy        |                                       | deploy     |
        backup        | from_oldest: true through_index: @LAST | administer | request diverged_request caller idempotency_key
        transfer      | node: 'none'                          | administer |
        member        | node: 'none'                          | administer |
        skip          | step: CHECK_INPUT                     | administer |
        dispute       | sequence: 1                           | administer | request diverged_request reply event rejection
        decide        | uphold: true                          | administer |
        bootstrap     |                                       | administer |
        stop_notice   | cancel: true                          | administer |
        snapshot      |                                       | administer |
        """);

    /** Each row runs over gRPC and as JSON, with a certificate and with a token, and with the owner's idempotency key. */
    static final List<Row> API_PORT = rows("""
        vault.Vault/Store        |                  | submit  |
        vault.Vault/Wipe         |                  |         |
        vault.Vault/Read         |                  | query   | row
        vault.Vault/Audit        |                  |         |
        dsfm.v1.Group/Submit     | input: @Store    | submit  |
        dsfm.v1.Group/Submit     | input: @Wipe     |         |
        dsfm.v1.Group/Submit     | input: @Read     |         |
        dsfm.v1.Group/Submit     | input: @Audit    |         |
        dsfm.v1.Group/Query      | query: @Read     | query   | row
        dsfm.v1.Group/Query      | query: @Store    | query   |
        dsfm.v1.Group/Query      | query: @Audit    |         |
        dsfm.v1.Group/Subscribe  | from_sequence: 1 | follow  | reply event rejection
        dsfm.v1.Group/Subscribe  | from_sequence: 1 own_events: true | submit query follow |
        dsfm.v1.Group/ListTables |                  | inspect |
        dsfm.v1.Group/ReadTable  | table: 'rows'    | inspect | row
        dsfm.v1.Group/CloseView  | view: 9          | inspect |
        grpc.health.v1.Health/Check |               | open    |
        grpc.health.v1.Health/Watch |               | open    |
        grpc.reflection.v1.ServerReflection/ServerReflectionInfo      | file_containing_symbol: 'vault.Vault' | all |
        grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo | file_containing_symbol: 'vault.Vault' | all |
        """);

    /** This port knows no rights, so it shows nothing to anybody. */
    static final List<Row> HTTP_PORT = rows("""
        /          | | all |
        /charts.js | | all |
        /events    | | all |
        /group.js  | | all |
        /livez     | | all |
        /methods.js | | all |
        /metrics   | | all |
        /page.css  | | all |
        /page.js   | | all |
        /readyz    | | all |
        /story.js  | | all |
        /uplot.css | | all |
        /uplot.js  | | all |
        """);

    /** Its messages have no rights of their own, so the handshake that precedes them is its only route. */
    static final List<Row> RAFT_PORT = rows("hello | | |");

    /** The log has what an operator needs to find a bug or a missing permission. */
    static final Set<Secret> IN_THE_LOG = secrets("exception diverged_reply caller");

    private AccessMatrix() {}

    /** What a caller with only this right may learn about other callers, by whichever route. */
    static Set<Secret> visibleTo(Right right) {
        return switch (right) {
            // A gateway sees only what its own callers may, which are no other callers to it.
            case SUBMIT, DELEGATE -> secrets("");
            case QUERY -> secrets("row");
            case FOLLOW -> secrets("reply event rejection");
            case INSPECT -> secrets("row request diverged_request diverged_reply caller exception idempotency_key");
            // A backup has all data, and a jar can read it.
            case ADMINISTER, DEPLOY -> EnumSet.allOf(Secret.class);
        };
    }

    record Row(String route, String request, List<String> admitted, Set<Secret> shows) {

        boolean admits(String caller, boolean isAuthenticated) {
            return admitted.contains("open")
                    || admitted.contains(caller)
                    || admitted.contains("all") && isAuthenticated;
        }
    }

    private static List<Row> rows(String table) {
        return table.lines()
                .map(line -> line.split(" *\\| *", -1))
                .map(cells -> new Row(cells[0], cells[1], words(cells[2]), secrets(cells[3])))
                .toList();
    }

    private static Set<Secret> secrets(String names) {
        return words(names.toUpperCase(Locale.ROOT)).stream()
                .map(Secret::valueOf)
                .collect(Collectors.toSet());
    }

    private static List<String> words(String text) {
        return Arrays.stream(text.split(" ", -1))
                .filter(word -> !word.isEmpty())
                .toList();
    }
}
