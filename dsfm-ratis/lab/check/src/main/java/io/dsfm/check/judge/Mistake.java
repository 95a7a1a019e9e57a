package io.dsfm.check.judge;

/** The likely kinds of mistake behind a finding. */
public enum Mistake {
    NONDETERMINISM(
            "the code reads the clock, random numbers or something else outside its input",
            "Take the time from the call's context, and derive everything else from the state and the input."),
    TIME_ZONE(
            "the code uses the machine's time zone",
            "Name a zone, such as ZoneOffset.UTC. Look for ZoneId.systemDefault, Calendar, Date and SimpleDateFormat."),
    LOCALE(
            "the code uses the machine's locale",
            "Pass Locale.ROOT. Look for String.format, formatted, toUpperCase, toLowerCase, and number and date formats."),
    CHARSET(
            "the code uses the machine's charset",
            "Pass UTF_8. Look for getBytes, new String, and readers and writers without a charset."),
    FIELD(
            "the service keeps state in a field",
            "Fields are not in snapshots, and are not rolled back. Keep the state in a table."),
    STATIC_FIELD(
            "the state machine keeps state in a static field",
            "A restart or a rebuild resets it. Keep it in the instance, its snapshot and its digest."),
    SNAPSHOT(
            "the snapshot omits a part of the state, or restores it wrongly",
            "Every field that can affect an output must be in writeSnapshot, restoreSnapshot and digest."),
    VARIANT(
            "a variant differs from the others",
            "All variants must give the same replies, events, timers, answers and digests."),
    ROLLBACK(
            "a rollback does not undo all of a call",
            "revertTo must restore everything that the calls after the mark changed."),
    FROZEN_VIEW(
            "a frozen view sees later changes, or writes other bytes than writeSnapshot",
            "freeze() must capture everything that the view writes. Copy it, or keep it immutable."),
    CHECKPOINT(
            "a checkpoint omits a part of the state, or its files change later",
            "checkpoint() must also save what is only in memory, and may link only files that never change."),
    QUERY_WRITES(
            "a query changes the state",
            "Only the leader runs a query, so it must change nothing that a later call reads."),
    EXCEPTION(
            "the state machine throws or exits", "Reject a bad input with a reply. An exception stops every instance."),
    HANG("a call does not end", "Bound the work that one input can cause, and reject larger ones."),
    INVARIANT("that code breaks your invariant, or the invariant is wrong", ""),
    /** A value differs, which the application could be responsible for. */
    ONLY_ON_NODES(
            "code that differs from one JVM to the next, or else a fault in DSFM",
            "Look for iteration over Set.of or Map.of, whose order differs in each JVM, and for isReplay(). Otherwise, report it with the run's folder."),
    UPGRADE("the new version cannot take over the state of the earlier one", "Fix the migration, or the cause above."),
    /** A call is lost, repeated, reordered or stale, which no application can cause. */
    DSFM("a fault in DSFM, not in your application", "Please report it with the run's folder."),
    UNEXPLAINED(
            "unknown; the replays show no mistake in the application",
            "Read node.log in the nodes' folders. An overloaded machine or a small heap can cause this too.");

    private final String description;
    private final String advice;

    Mistake(String description, String advice) {
        this.description = description;
        this.advice = advice;
    }

    public String description() {
        return description;
    }

    /** What to do about it; may be empty. */
    public String advice() {
        return advice;
    }
}
