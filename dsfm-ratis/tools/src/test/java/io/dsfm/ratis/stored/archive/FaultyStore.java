package io.dsfm.ratis.stored.archive;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A store behind a bad network: requests fail, replies are lost, and downloads break or change on their way. */
public final class FaultyStore implements ObjectStore {

    private final ObjectStore store;
    private final Random random;
    private final int oneIn;
    private final boolean changesBytes;
    /** A reader tries only twice before it calls an object damaged. */
    private final Set<String> changed = ConcurrentHashMap.newKeySet();

    public FaultyStore(ObjectStore store, long seed, int oneIn, boolean changesBytes) {
        this.store = store;
        this.random = new Random(seed);
        this.oneIn = oneIn;
        this.changesBytes = changesBytes;
    }

    private void mayFail(String key) throws IOException {
        if (random.nextInt(oneIn) == 0) {
            throw new IOException("injected: " + key);
        }
    }

    @Override
    public List<String> list(String folder, String after) throws IOException {
        mayFail(folder);
        return store.list(folder, after);
    }

    @Override
    public InputStream get(String key, long offset) throws IOException {
        mayFail(key);
        byte[] bytes;
        try (InputStream in = store.get(key, offset)) {
            bytes = in.readAllBytes();
        }
        if (bytes.length > 0 && changesBytes && random.nextInt(oneIn) == 0 && changed.add(key)) {
            bytes[random.nextInt(bytes.length)] ^= 0x40;
        }
        if (bytes.length == 0 || random.nextInt(oneIn) != 0) {
            return new ByteArrayInputStream(bytes);
        }
        return new SequenceInputStream(
                new ByteArrayInputStream(bytes, 0, random.nextInt(bytes.length)), new InputStream() {
                    @Override
                    public int read() throws IOException {
                        throw new IOException("injected: the download of " + key + " broke");
                    }

                    @Override
                    public int read(byte[] into, int start, int length) throws IOException {
                        return read();
                    }
                });
    }

    @Override
    public void put(String key, InputStream content, long expectedBytes) throws IOException {
        mayFail(key);
        store.put(key, content, expectedBytes);
        mayFail(key);
    }

    @Override
    public void delete(String key) throws IOException {
        mayFail(key);
        store.delete(key);
        mayFail(key);
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
