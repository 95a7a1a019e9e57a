package io.dsfm.archive.s3;

import io.dsfm.ratis.stored.archive.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.Md5Utils;

/** The objects under a prefix, which is empty or ends with a slash. */
record S3Store(S3Client client, String bucket, String prefix) implements ObjectStore {

    private static final int PART_BYTES_MIN = 8 << 20;
    /** An upload has at most 10,000 parts. The rest is room for content that is larger than expected. */
    private static final int EXPECTED_PARTS_MAX = 9_000;

    /** The errors with status 400 that come from the settings, and not from a broken transfer. */
    private static final Set<String> WRONG_SETTINGS =
            Set.of("AuthorizationHeaderMalformed", "InvalidBucketName", "InvalidRegionName", "InvalidToken");

    @Override
    public List<String> list(String folder, String after) throws IOException {
        return call(
                folder,
                () -> client
                        .listObjectsV2Paginator(list -> list.bucket(bucket)
                                .prefix(prefix + folder)
                                .startAfter(after.isEmpty() ? null : prefix + after))
                        .contents()
                        .stream()
                        .limit(1000)
                        .map(object -> object.key().substring(prefix.length()))
                        .toList());
    }

    @Override
    public InputStream get(String key, long offset) throws IOException {
        // From the byte before, because a range that starts at the end of an object is an error.
        String range = offset == 0 ? null : "bytes=" + (offset - 1) + "-";
        var in = call(
                key,
                () -> client.getObject(
                        get -> get.bucket(bucket).key(prefix + key).range(range)));
        try {
            boolean isWhole = in.response().contentRange() == null; // a proxy may ignore the range
            in.skipNBytes(isWhole ? offset : Math.min(offset, 1));
            return in;
        } catch (IOException e) {
            in.abort();
            throw e;
        }
    }

    /** All parts but the last have this size, which Cloudflare R2 requires. */
    static int partBytes(long expectedBytes) {
        return Math.toIntExact(Math.max(PART_BYTES_MIN, expectedBytes / EXPECTED_PARTS_MAX + 1));
    }

    @Override
    public void put(String key, InputStream content, long expectedBytes) throws IOException {
        int partBytes = partBytes(expectedBytes);
        byte[] first = content.readNBytes(partBytes);
        if (first.length < partBytes) {
            call(
                    key,
                    () -> client.putObject(
                            put -> put.bucket(bucket).key(prefix + key).contentMD5(Md5Utils.md5AsBase64(first)),
                            RequestBody.fromBytes(first)));
            return;
        }
        String id = call(
                        key,
                        () -> client.createMultipartUpload(
                                create -> create.bucket(bucket).key(prefix + key)))
                .uploadId();
        try {
            List<CompletedPart> parts = new ArrayList<>();
            for (byte[] part = first; part.length > 0; part = content.readNBytes(partBytes)) {
                parts.add(upload(key, id, parts.size() + 1, part));
            }
            call(
                    key,
                    () -> client.completeMultipartUpload(end -> end.bucket(bucket)
                            .key(prefix + key)
                            .uploadId(id)
                            .multipartUpload(all -> all.parts(parts))));
        } catch (IOException e) {
            abort(key, id, e);
            throw e;
        }
    }

    private void abort(String key, String id, IOException reason) {
        try {
            call(
                    key,
                    () -> client.abortMultipartUpload(
                            abort -> abort.bucket(bucket).key(prefix + key).uploadId(id)));
        } catch (IOException e) {
            reason.addSuppressed(e);
        }
    }

    private CompletedPart upload(String key, String id, int number, byte[] bytes) throws IOException {
        var stored = call(
                key,
                () -> client.uploadPart(
                        part -> part.bucket(bucket)
                                .key(prefix + key)
                                .uploadId(id)
                                .partNumber(number)
                                .contentMD5(Md5Utils.md5AsBase64(bytes)),
                        RequestBody.fromBytes(bytes)));
        return CompletedPart.builder().partNumber(number).eTag(stored.eTag()).build();
    }

    @Override
    public void delete(String key) throws IOException {
        call(key, () -> client.deleteObject(delete -> delete.bucket(bucket).key(prefix + key)));
    }

    private <T> T call(String key, Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (NoSuchKeyException e) {
            throw new NoSuchFileException(key);
        } catch (SdkException | UncheckedIOException | Credentials.Failure e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof Credentials.Failure && cause.getCause() instanceof IOException failure) {
                    throw failure;
                }
            }
            boolean isRefused = e instanceof S3Exception reply && isRefusal(reply);
            throw isRefused ? new FileSystemException(e.getMessage()) : new IOException(e.getMessage(), e);
        }
    }

    private static boolean isRefusal(S3Exception reply) {
        String code =
                reply.awsErrorDetails() == null ? null : reply.awsErrorDetails().errorCode();
        return Set.of(301, 401, 403, 404).contains(reply.statusCode()) || code != null && WRONG_SETTINGS.contains(code);
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + prefix;
    }
}
