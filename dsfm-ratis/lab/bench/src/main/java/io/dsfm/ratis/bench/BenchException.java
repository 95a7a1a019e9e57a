package io.dsfm.ratis.bench;

/** A benchmark run failed. The message gives the reason and, where possible, the location of the logs. */
public final class BenchException extends RuntimeException {

    private static final long serialVersionUID = 1;

    BenchException(String message) {
        super(message);
    }

    BenchException(String message, Throwable cause) {
        super(message, cause);
    }
}
