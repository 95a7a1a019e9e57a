/*
 * A model of docs/internals/adr/0086-results-in-the-log.md. Check it with .ci/check-model.
 *
 * Raft is assumed: there is one log, any node may win an election, and an election may truncate any uncommitted entries.
 * Partitions appear as steps that are delayed forever, and as nodes that release by any earlier commit index.
 *
 * An output is one bit, and 0 is correct. A digest is the bits of all outputs so far. Node FAULTY may compute either bit
 * each time, which covers a race between its variants, and a restart with another variant.
 *
 * -DMAJORITY selects that policy instead of `earliest`. -DVERSION_1_0 selects the rules of 1.0, which must fail.
 */
#define NODES 3
#define FAULTY 0
#define NOBODY NODES
#define n _pid /* the node that takes the step */
#define INPUTS 2
#ifndef ENTRIES
#define ENTRIES 5
#endif

/* The effect of the log through one entry. */
typedef Entry {
    unsigned inputs : 2;
    unsigned sequence : 2; /* of the last checkpoint */
    unsigned digest : 2;
    bit halted;
    bit era                /* 1 after a choice that revokes results */
}

Entry entry[ENTRIES + 1];
byte last;
byte committed;
byte lag;              /* within one step: how many commits the node has not heard of */
byte leader = NOBODY;
byte barrier;          /* the leader's inherited entries and its decisions end here */
byte confirmed;        /* the leader's last output that a follower has reported too */

byte executed[NODES];  /* a sequence */
byte outputs[NODES];

/* What clients have seen, by era. No node reads these. */
byte seen[2];
byte seenDigest[2];
bool twoResults;

#define min(a, b) ((a) < (b) -> (a) : (b))
#define through(bits, s) ((bits) & ((1 << (s)) - 1))
#define known entry[committed]
#define heard entry[committed - lag]
#define tip entry[last]
#define hasComputed(n, e) (executed[n] >= e.sequence && through(outputs[n], e.sequence) == e.digest)
#define dissents(n, e) (executed[n] >= e.sequence && through(outputs[n], e.sequence) != e.digest)
#define isReady(n) (leader == n && committed >= barrier)
#define mayAppend(n) (isReady(n) && last < ENTRIES)

#ifdef VERSION_1_0
#define releasable(n) min(executed[n], heard.inputs)
#define serves(n) (isReady(n) && executed[n] >= entry[barrier].inputs)
#else
#define releasable(n) (hasComputed(n, heard) -> heard.sequence : 0)
#define serves(n) (isReady(n) && hasComputed(n, known) && !known.halted)
#endif

#ifdef MAJORITY
#define due(n) confirmed
#else
#define due(n) executed[n]
#endif

inline append() {
    last++;
    tip.inputs = entry[last - 1].inputs;
    tip.sequence = entry[last - 1].sequence;
    tip.digest = entry[last - 1].digest;
    tip.halted = entry[last - 1].halted;
    tip.era = entry[last - 1].era
}

#define checkpoint(node, s) tip.sequence = s; tip.digest = through(outputs[node], tip.sequence)

inline execute() {
    if
    :: n == FAULTY -> outputs[n] = outputs[n] | (1 << executed[n])
    :: true
    fi;
    executed[n]++
}

#define rollBack(node, s) executed[node] = min(executed[node], s); outputs[node] = through(outputs[node], executed[node])

/* A winner that dissents is a caretaker. */
inline elect() {
    do
    :: last > committed -> tip.inputs = 0; tip.sequence = 0; tip.digest = 0; tip.halted = 0; tip.era = 0; last--
    :: break
    od;
    rollBack(0, tip.inputs); rollBack(1, tip.inputs); rollBack(2, tip.inputs);
    leader = n; barrier = last; confirmed = 0
}

/* Every node releases, to its stream at least, and does so as early as it may. */
inline release() {
    twoResults = twoResults || through(outputs[n] ^ seenDigest[heard.era], min(releasable(n), seen[heard.era])) != 0;
    if
    :: releasable(n) > seen[heard.era] ->
        seen[heard.era] = releasable(n);
        seenDigest[heard.era] = through(outputs[n], releasable(n))
    :: else
    fi
}

/* The steps of node n that involve another node. */
inline meet(other) {
    if
#ifdef MAJORITY
    /* The other node reports the leader's next output. The report outlives its restart. */
    :: serves(n) && min(executed[n], executed[other]) > confirmed && through(outputs[n] ^ outputs[other], confirmed + 1) == 0 ->
        confirmed++
#endif
    /* A dissenter is rebuilt from the other node's released state. */
    :: dissents(n, known) && !known.halted && hasComputed(other, known) ->
        executed[n] = known.sequence;
        outputs[n] = through(outputs[other], executed[n])
    :: decide(other)
    fi
}

/* The count of instances is left out: any dissent may lead to a halt, so no count can be unsafe. */
inline decide(dissenter) {
    mayAppend(n) && dissents(dissenter, known) && tip.era == 0 ->
    append();
    barrier = last;
    if
    :: !tip.halted -> tip.halted = true
    :: tip.halted -> tip.halted = false /* the operator upholds the results */
#ifndef MAJORITY
    /* The operator chooses the dissenter's first different output. The results before it must stand. */
    :: tip.halted = false;
        tip.era = 1;
        seen[1] = (through(outputs[dissenter] ^ tip.digest, 1) == 0 -> 1 : 0);
        seenDigest[1] = through(tip.digest, seen[1]);
        checkpoint(dissenter, seen[1] + 1)
#endif
    fi
}

active [NODES] proctype Node() {
    do
    :: atomic {
        if
        :: mayAppend(n) && serves(n) && tip.inputs < INPUTS ->
            append();
            tip.inputs++;
            if
            :: execute(); checkpoint(n, (due(n) > tip.sequence -> due(n) : tip.sequence)) /* in the call's own entry */
            :: true
            fi
        :: mayAppend(n) && serves(n) && due(n) > tip.sequence -> append(); checkpoint(n, due(n)) /* in a later entry */
        :: executed[n] < tip.inputs -> execute()
        :: leader != n -> elect()
        :: leader == n && committed < last -> committed++
        :: committed > 1 -> select(lag : 1 .. committed - 1)
        :: rollBack(n, 0); /* a crash and restart, or the replay after a choice */
            if
            :: leader == n -> leader = NOBODY; barrier = 0; confirmed = 0
            :: else
            fi
        :: meet((n + 1) % NODES)
        :: meet((n + 2) % NODES)
        :: decide(n)
        fi;
        d_step { release(); lag = 0 }
    }
    od
}

#define isServed (leader != NOBODY && serves(leader))
#define hasAllResults (executed[leader] >= seen[tip.era] && through(outputs[leader], seen[tip.era]) == seenDigest[tip.era])
#define haltLasts (!tip.halted || !isServed && seen[tip.era] <= tip.sequence)
#define isCorrect (seenDigest[0] == 0)
#define isSafe (!twoResults && (!isServed || hasAllResults) && haltLasts)

/* spin reads `->` as an implication in LTL, so these invariants are never claims. */
#define invariant(name, condition) never name { do :: assert(condition) od }

invariant(safe, isSafe)
invariant(safe_and_correct, isSafe && isCorrect)
invariant(one_result, !twoResults)
invariant(leader_has_all_results, !isServed || hasAllResults)

/* These must fail, or the model would be safe only because nothing happens in it. */
invariant(no_wrong_result, isCorrect)
invariant(no_later_checkpoint, !(seen[0] == INPUTS && entry[INPUTS].sequence == 0))
invariant(no_caretaker_halt, !(leader != NOBODY && dissents(leader, known) && known.halted))
invariant(no_progress_after_choice, !(seen[0] == 1 && !isCorrect && seen[1] == INPUTS && seenDigest[1] == 0))
invariant(no_progress_despite_fault, !(seen[0] == INPUTS && outputs[FAULTY] != 0))
