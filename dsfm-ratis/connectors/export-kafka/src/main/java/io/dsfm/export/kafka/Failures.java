package io.dsfm.export.kafka;

import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.login.LoginException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidTxnTimeoutException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;

/** Decides whether an exception of a Kafka client is an outage, a fencing or a reason to stop. */
final class Failures {

    private static final int CAUSES_MAX = 8;

    /** Messages that only wrap another. */
    private static final String CONSTRUCTOR = "Failed to (create new|construct) [\\w ]+";

    private static final Pattern LOGIN_OUTAGE = Pattern.compile(
            "javax?\\.(io|net|net\\.ssl)\\.\\w+Exception|JwtRetrieverException|while retrieving token|Cannot get a KDC reply");
    private static final Pattern LOGIN_DENIAL =
            Pattern.compile("response code 40[013] |PKIX path|No subject alternative");

    private Failures() {}

    /**
     * Classifies the failure of a client's constructor, which resolves host names, reads key files and logs in. Settings
     * that have worked before may work again, as when a key file is being replaced.
     */
    static SinkException ofCreation(Exception failure, boolean hasLogin) {
        String text = describe(failure);
        if (text.contains("No resolvable bootstrap urls")) {
            return new SinkException(Kind.TRANSIENT, "cannot resolve the host name of any Kafka broker", failure);
        }
        if (has(failure, LoginException.class) && !text.contains("No LoginModule found")) {
            return ofLogin(failure, text);
        }
        if (hasLogin && has(failure, IllegalArgumentException.class, LoginException.class, SecurityException.class)) {
            // Kafka's message quotes the token that it could not parse, which may be the password.
            return new SinkException(
                    Kind.PERMANENT,
                    "cannot log in with the Kafka setting sasl.jaas.config; accepted: LOGIN_MODULE required"
                            + " username=\"...\" password=\"...\"; (with the final semicolon, and a module that fits"
                            + " sasl.mechanism)");
        }
        return SinkException.denied("invalid Kafka settings: " + text, failure);
    }

    /** JAAS keeps only the stack trace of a login module's unchecked exception, as the text of its own. */
    private static SinkException ofLogin(Exception failure, String text) {
        // A token endpoint's response may contain tokens.
        String reason =
                text.lines().findFirst().orElse("").replaceAll("Response: .*|([a-z]\\w*\\.)+(?=\\w+Exception)", "");
        boolean isOutage =
                has(failure, IOException.class) || LOGIN_OUTAGE.matcher(text).find();
        return isOutage && !LOGIN_DENIAL.matcher(text).find()
                ? new SinkException(Kind.TRANSIENT, "the token endpoint or KDC for Kafka is unavailable: " + reason)
                : SinkException.denied("cannot log in to Kafka: " + reason + "; check the credentials", null);
    }

    /**
     * Classifies the failure of a transaction. The broker reports a transaction that it aborted on timeout like one that
     * was fenced, so only the transaction's age tells them apart.
     */
    static SinkException ofTransaction(Exception failure, Duration age, Duration timeout) {
        if (!has(failure, ProducerFencedException.class, InvalidProducerEpochException.class)) {
            return of(failure);
        }
        return age.compareTo(timeout) < 0
                ? new SinkException(Kind.FENCED, "another exporter has taken over the transactional id", failure)
                : new SinkException(
                        Kind.TRANSIENT, "the Kafka transaction timed out after " + age.toMillis() + " ms", failure);
    }

    /** Classifies the failure of any other call. */
    static SinkException of(Exception failure) {
        String text = describe(failure);
        if (has(failure, AuthenticationException.class)) {
            return SinkException.denied(
                    "Kafka authentication failed: " + text + "; check the user, the password and the security settings",
                    failure);
        }
        if (has(failure, AuthorizationException.class)) {
            return SinkException.denied(
                    "Kafka denied access: " + text + "; allow Read, Write and DescribeConfigs on the topic and its"
                            + " position topic, Create if they are missing, and Write on the transactional id",
                    failure);
        }
        // Too few brokers for a new topic may just be an outage.
        if (has(
                        failure,
                        InvalidConfigurationException.class,
                        InvalidTxnTimeoutException.class,
                        PolicyViolationException.class)
                && !has(failure, InvalidReplicationFactorException.class)) {
            return new SinkException(Kind.PERMANENT, "Kafka rejected a request: " + text, failure);
        }
        if (has(failure, TimeoutException.class)) {
            return new SinkException(
                    Kind.TRANSIENT,
                    "Kafka does not answer: " + text + "; if the brokers are up, check their advertised listeners,"
                            + " security.protocol, and that they have enough replicas for transactions",
                    failure);
        }
        return new SinkException(Kind.TRANSIENT, "a Kafka request failed: " + text, failure);
    }

    /** Whether the failure or one of its causes has one of the types. */
    static boolean has(Exception failure, Class<?>... types) {
        return causes(failure).anyMatch(cause -> Stream.of(types).anyMatch(type -> type.isInstance(cause)));
    }

    private static String describe(Exception failure) {
        return causes(failure)
                .filter(cause -> !(cause instanceof ExecutionException))
                .filter(cause -> cause.getCause() == null
                        || !String.valueOf(cause.getMessage()).matches(CONSTRUCTOR))
                .map(cause -> Objects.requireNonNullElse(cause.getMessage(), cause.toString()))
                .map(message -> message.replaceFirst("[.\\s]+$", ""))
                .distinct()
                .collect(Collectors.joining(": "));
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX);
    }
}
