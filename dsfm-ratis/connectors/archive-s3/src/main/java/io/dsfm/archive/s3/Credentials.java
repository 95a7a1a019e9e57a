package io.dsfm.archive.s3;

import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.FileSystemException;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFileSupplier;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * The SDK's default chain of credentials. If it fails, this says why the source that the user has set up failed. The
 * chain's own message lists every source.
 *
 * <p>Threading: any thread.
 */
final class Credentials implements AwsCredentialsProvider {

    /** It reads the AWS files again when they change, so that keys can be rotated. */
    private final AwsCredentialsProvider chain = DefaultCredentialsProvider.builder()
            .profileFile(ProfileFileSupplier.defaultSupplier())
            .build();

    private volatile boolean hasWorked;

    /** Carries the failure through the SDK, which does not retry it. */
    static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1;

        Failure(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    private record Source(String name, Supplier<AwsCredentialsProvider> provider) {}

    @Override
    public AwsCredentials resolveCredentials() {
        try {
            AwsCredentials credentials = chain.resolveCredentials();
            hasWorked = true;
            return credentials;
        } catch (SdkClientException e) {
            return configured().map(this::resolveAlone).orElseThrow(this::noSource);
        }
    }

    private Failure noSource() {
        return hasWorked
                ? new Failure(new IOException("the machine's role does not supply credentials any more"))
                : new Failure(
                        new FileSystemException(
                                "no credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE, or attach a role"));
    }

    private AwsCredentials resolveAlone(Source source) {
        AwsCredentialsProvider provider = null;
        try {
            provider = source.provider.get();
            return provider.resolveCredentials();
        } catch (RuntimeException e) {
            String message = "cannot get credentials from " + source.name + ": " + e.getMessage();
            throw new Failure(mayPass(e) ? new IOException(message, e) : new FileSystemException(message));
        } finally {
            if (provider instanceof SdkAutoCloseable closeable) {
                closeable.close();
            }
        }
    }

    private static boolean mayPass(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            boolean isNetwork = cause instanceof SocketException
                    || cause instanceof SocketTimeoutException
                    || cause instanceof UnknownHostException;
            boolean isBusy = cause instanceof SdkServiceException reply
                    && (reply.statusCode() >= 500 || reply.isThrottlingException());
            if (isNetwork || isBusy) {
                return true;
            }
        }
        return false;
    }

    /** Returns the first source of the chain for which anything is set. */
    private static Optional<Source> configured() {
        if (isSet(SdkSystemSetting.AWS_ACCESS_KEY_ID) || isSet(SdkSystemSetting.AWS_SECRET_ACCESS_KEY)) {
            return Optional.of(new Source(
                    "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY", EnvironmentVariableCredentialsProvider::create));
        } else if (isSet(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE)) {
            return Optional.of(
                    new Source("AWS_WEB_IDENTITY_TOKEN_FILE", WebIdentityTokenFileCredentialsProvider::create));
        } else if (isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI)
                || isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI)) {
            return Optional.of(new Source(
                    "the container's role",
                    () -> ContainerCredentialsProvider.builder().build()));
        }
        String name = ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow();
        Optional<Profile> profile = S3Provider.profile();
        if (profile.isEmpty() && !name.equals("default")) {
            throw new Failure(new FileSystemException(
                    "AWS_PROFILE: found '" + name + "'; accepted: a profile in the AWS config or credentials file"));
        }
        return profile.filter(Credentials::hasCredentials).map(found -> {
            boolean isSso = found.properties().keySet().stream().anyMatch(key -> key.startsWith("sso_"));
            String hint = isSso ? " (if its session has expired, run 'aws sso login')" : "";
            return new Source("the profile '" + name + "'" + hint, ProfileCredentialsProvider::create);
        });
    }

    private static boolean hasCredentials(Profile profile) {
        return profile.properties().keySet().stream()
                .anyMatch(key -> key.matches("(aws|sso|role|credential|login|web_identity)_.*"));
    }

    private static boolean isSet(SdkSystemSetting setting) {
        return setting.getStringValue().filter(value -> !value.isBlank()).isPresent();
    }
}
