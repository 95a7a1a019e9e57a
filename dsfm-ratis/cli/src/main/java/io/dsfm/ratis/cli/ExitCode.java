package io.dsfm.ratis.cli;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/** The exit codes of {@code dsfm}. They are stable across versions. */
public enum ExitCode {
    /** The command succeeded, or a node shut down gracefully. */
    OK(0, "Success, including a graceful shutdown on SIGTERM or SIGINT"),
    /** The operation failed or was refused. The message says whether it had an effect. */
    FAILED(1, "The operation failed or was refused"),
    /** The command line, the environment or the configuration is invalid. Nothing was done. */
    USAGE(2, "Invalid command line or configuration; nothing was done"),
    /** Stored data is damaged or does not fit the jar, or its group was abandoned. The message says what to do. */
    DAMAGED_DATA(3, "Stored data is damaged, was abandoned, or does not fit the jar"),
    /** No node or no leader answered in time. The message says if an input may have been executed. */
    UNREACHABLE(4, "No node or no leader answered in time"),
    /** Two variants diverged, a variant diverged from the released results, or {@code dsfm check} found a fault. */
    DIVERGENCE(5, "Variants differ from each other or from the released results, or a check failed"),
    /** The client's certificate lacks a right. The message names the certificate and the right. */
    NOT_PERMITTED(6, "The client lacks the required permission, or its token is refused"),
    /** A bug in DSFM or in a state machine. */
    INTERNAL(70, "Internal error in DSFM or in a state machine"),
    /** The results that an exporter needs next are no longer retained. */
    NOT_RETAINED(7, "The results to export are no longer retained"),
    /** The group's history is not the one that was exported, for example after a restore. */
    OTHER_HISTORY(8, "The group's history differs from the exported or loaded one"),
    /** A load reached the end of its file, but some rows were rejected or malformed. */
    ROWS_REJECTED(9, "The file was loaded, except for rejected rows"),
    /** Calls between groups wait for an operator. */
    CALLS_WAITING(10, "A pair of groups is stopped, or a call is unresolved");

    private final int code;
    private final String meaning;

    ExitCode(int code, String meaning) {
        this.code = code;
        this.meaning = meaning;
    }

    /** Returns the numeric exit code. */
    public int code() {
        return code;
    }

    /** Returns the table of exit codes for {@code --help}. */
    static Map<String, String> list() {
        Map<String, String> list = new LinkedHashMap<>();
        Stream.of(values())
                .sorted(Comparator.comparingInt(ExitCode::code))
                .forEach(exitCode -> list.put(Integer.toString(exitCode.code), exitCode.meaning));
        list.put("128+N", "Killed by signal N");
        return list;
    }
}
