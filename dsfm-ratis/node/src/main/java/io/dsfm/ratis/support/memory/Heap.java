package io.dsfm.ratis.support.memory;

/** A heap, its collector and the time, as a {@link HeapGauge} sees them. */
interface Heap {

    int maxMebibytes();

    /** The live data plus the garbage of the old generation. New objects count once they have survived a collection. */
    int occupiedPercent();

    /** The number of collections of any kind. */
    long collections();

    /** The number of collections that stopped all threads and left only live data. */
    long fullCollections();

    /** Collects the whole heap, concurrently if the JVM can. Garbage may then remain until later collections. */
    void collect();

    /** Collects as thoroughly as the JVM can, even if that stops all threads. Returns false if the JVM declined. */
    boolean tryCollectFully();

    long nanoTime();

    void sleep(long millis) throws InterruptedException;
}
