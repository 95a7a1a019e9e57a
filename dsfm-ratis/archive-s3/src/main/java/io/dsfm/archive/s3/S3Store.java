package io.dsfm.archive.s3;

import io.dsfm.ratis.node.backup.archive.ObjectStore;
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

    /** Parts grow by this size every thousand parts, because an upload has at most 10,000. */
    private static final int PART_BYTES = 8 << 20;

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
    public InputStream get(String key) throws IOException {
        return call(key, () -> client.getObject(get -> get.bucket(bucket).key(prefix + key)));
    }

    @Override
    public void put(String key, InputStream content) throws IOException {
        byte[] first = content.readNBytes(PART_BYTES);
        if (first.length < PART_BYTES) {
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
            for (byte[] part = first;
                    part.length > 0;
                    part = content.readNBytes(PART_BYTES * (1 + parts.size() / 1000))) {
                parts.add(upload(key, id, parts.size() + 1, part));
            }
            call(
                    key,
                    () -> client.completeMultipartUpload(end -> end.bucket(bucket)
                            .key(prefix + key)
                            .uploadId(id)
                            .multipartUpload(all -> all.parts(parts))));
        } catch (IOException e) {
            call(
                    key,
                    () -> client.abortMultipartUpload(
                            abort -> abort.bucket(bucket).key(prefix + key).uploadId(id)));
            throw e;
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
        } catch (SdkException | UncheckedIOException e) {
            if (String.valueOf(e.getMessage()).startsWith("Unable to load credentials")) {
                throw new FileSystemException(
                        "no credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or attach a role");
            }
            boolean isRefused =
                    e instanceof S3Exception reply && Set.of(301, 401, 403, 404).contains(reply.statusCode());
            throw isRefused ? new FileSystemException(e.getMessage()) : new IOException(e.getMessage(), e);
        }
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + prefix;
    }
}
