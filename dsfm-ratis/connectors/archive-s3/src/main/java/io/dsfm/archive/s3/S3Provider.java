package io.dsfm.archive.s3;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.stored.archive.ObjectStore;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** Connects with the AWS SDK's usual environment variables, profiles and credentials. */
public final class S3Provider implements ObjectStore.Provider {

    @Override
    public ObjectStore open(String bucket, String prefix) throws ConfigException {
        Optional<Profile> profile;
        try {
            profile = profile();
        } catch (IllegalArgumentException | UncheckedIOException e) {
            throw new ConfigException(new ConfigException.Problem(
                    "environment",
                    "AWS_CONFIG_FILE",
                    String.valueOf(e.getMessage()),
                    "the format of the AWS CLI's files"));
        }
        Optional<String> endpoint = variable("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
                .or(() -> profile.flatMap(found -> found.property("endpoint_url")));
        if (endpoint.isPresent() && !endpoint.get().matches("https?://[^\\s/]\\S*")) {
            throw new ConfigException(new ConfigException.Problem(
                    "environment",
                    "AWS_ENDPOINT_URL",
                    "found '" + endpoint.get() + "'",
                    "a URL that starts with https:// or http://"));
        }
        // Not the SDK's own chain, which would wait for a metadata service on machines that have none.
        String region = variable("AWS_REGION", "AWS_DEFAULT_REGION")
                .or(() -> profile.flatMap(found -> found.property("region")))
                .orElse("us-east-1");
        S3Client client = S3Client.builder()
                .region(Region.of(region))
                .credentialsProvider(new Credentials())
                .crossRegionAccessEnabled(endpoint.isEmpty())
                .forcePathStyle(endpoint.isPresent())
                // Many compatible servers reject trailing checksums, so uploads carry Content-MD5 instead.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .httpClientBuilder(UrlConnectionHttpClient.builder().socketTimeout(Duration.ofSeconds(15)))
                .overrideConfiguration(calls ->
                        calls.apiCallAttemptTimeout(Duration.ofMinutes(2)).addExecutionInterceptor(new LengthCheck()))
                .build();
        return new S3Store(client, bucket, prefix);
    }

    /** Returns the profile that {@code AWS_PROFILE} names, or the default one. */
    static Optional<Profile> profile() {
        return ProfileFile.defaultProfileFile().profile(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow());
    }

    private static Optional<String> variable(String... names) {
        return Stream.of(names)
                .map(System::getenv)
                .filter(value -> value != null && !value.isBlank())
                .findFirst();
    }
}
