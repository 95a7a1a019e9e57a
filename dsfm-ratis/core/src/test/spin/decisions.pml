/*
 * A model of docs/internals/adr/0057-deciding-about-a-call.md. Check it with .ci/check-model.
 *
 * One call is in the log. It may finish on any node at any time, or never, and node FAULTY may compute a wrong output. Leaders
 * release it, fail it, skip it, and settle disputes about it. The group starts with two to five voters, and may add, remove or
 * replace one.
 *
 * Raft is assumed: there is one log, any voter may win an election, and an election may truncate any uncommitted entries.
 * The committed entries are folded into one, so only the number of uncommitted entries is bounded.
 *
 * -DMAJORITY selects that policy instead of `earliest`. Each -DWITHOUT_... removes a rule, and must fail.
 */
#define NODES 5
#define FAULTY 0
#define NOBODY NODES
#define UNCOMMITTED 2
#define n _pid /* the node that takes the step */

/* Outcomes of the call. */
#define NONE 0
#define RIGHT 1
#define WRONG 2
#define FAILED 3
#define SKIPPED 4

/* The effect of the log through one entry. */
typedef Entry {
    byte checkpoint; /* an outcome */
    byte decision;   /* NONE, FAILED or SKIPPED */
    byte voters;     /* a bit for each node */
    bit halted;
    bit revoked      /* an operator has chosen another output */
}

Entry entry[UNCOMMITTED + 1];
byte last;
byte leader = NOBODY;
byte barrier;        /* the leader's inherited entries and its decisions end here */
bool hasChanged;     /* a leader has begun the membership change */

byte outcome[NODES];
byte applied;        /* the nodes that have applied the decision about the call */

/* No node reads these. */
byte seen;           /* by a client */
bool twoResults;
bool deadlock;

#define known entry[0]
#define tip entry[last]
#define has(nodes, i) (((nodes) >> (i)) & 1)
#define size(nodes) (has(nodes, 0) + has(nodes, 1) + has(nodes, 2) + has(nodes, 3) + has(nodes, 4))
#define votes(i, o) (has(tip.voters, i) && outcome[i] == (o))
#define count(o) (votes(0, o) + votes(1, o) + votes(2, o) + votes(3, o) + votes(4, o))
#define isMember(i) has(known.voters | tip.voters, i)
#define isCurrent(i) (known.decision == NONE || has(applied, i))
#define dissents(i) (isCurrent(i) && known.checkpoint != NONE && outcome[i] != NONE && outcome[i] != known.checkpoint)

#define leads (leader == n && last < UNCOMMITTED)
#define isReady (leads && barrier == 0 && isCurrent(n))
#define isOpen (tip.checkpoint == NONE && !tip.halted)

/* Rule 1: no decision about a call that has a checkpoint, even an uncommitted one. */
#ifdef WITHOUT_RULE_1
#define admits (isReady && known.decision == NONE && known.checkpoint == NONE)
#else
#define admits (isReady && known.decision == NONE && isOpen)
#endif

/* Rule 2: no checkpoint until every decision is committed and applied. */
#ifdef WITHOUT_RULE_2
#define mayCheckpoint (leads && isOpen)
#else
#define mayCheckpoint (isReady && isOpen)
#endif

/* Rule 3: a node that applies the decision discards its outcome. */
#ifdef WITHOUT_RULE_3
#define outcomeAfterDecision (outcome[n] == NONE -> known.decision : outcome[n])
#else
#define outcomeAfterDecision known.decision
#endif

/* The count of CallPoll, once every voter has finished or is over a limit. */
#if defined(MAJORITY) || defined(WITHOUT_TIE_RULE)
#define isAgreed(o) (2 * count(o) > size(tip.voters))
#define awaitsRepair (count(WRONG) > 0)
#else
#define isAgreed(o) true
#define awaitsRepair false
#endif
#ifdef MAJORITY
#define isHopeless (2 * count(NONE) >= size(tip.voters))
#elif defined(WITHOUT_TIE_RULE)
#define isHopeless (2 * count(NONE) > size(tip.voters))
#else
#define isHopeless (count(NONE) == size(tip.voters))
#endif
#define canRelease(i) (outcome[i] != NONE && outcome[i] != SKIPPED && isAgreed(outcome[i]))

inline copy(to, from) {
    entry[to].checkpoint = entry[from].checkpoint;
    entry[to].decision = entry[from].decision;
    entry[to].voters = entry[from].voters;
    entry[to].halted = entry[from].halted;
    entry[to].revoked = entry[from].revoked
}

inline append() { d_step { copy(last + 1, last); last++ } }

inline appendDecision() { append(); barrier = last }

inline dropLast() { tip.checkpoint = 0; tip.decision = 0; tip.voters = 0; tip.halted = 0; tip.revoked = 0; last-- }

inline commit() {
    d_step {
        seen = (entry[1].revoked != known.revoked -> NONE : seen);
        copy(0, 1); copy(1, 2); dropLast();
        barrier = (barrier > 0 -> barrier - 1 : 0)
    }
}

inline elect() { leader = n; barrier = last }

/* Every node releases as early as it may. A skipped call has no output, and so needs no checkpoint. */
inline settle(i) {
    if
    :: !isMember(i) -> outcome[i] = NONE; applied = applied & ~(1 << i); leader = (leader == i -> NOBODY : leader)
    :: isMember(i) && outcome[i] != NONE && (outcome[i] == known.checkpoint || outcome[i] == SKIPPED) ->
        twoResults = twoResults || seen != NONE && seen != outcome[i];
        seen = outcome[i]
    :: else
    fi
}

/* What node i is bound to do. If none of it is possible, only a fault or an operator can move the group. */
#define mustApply(i) (!isCurrent(i))
#define mustLead(i) (has(tip.voters, i) && (leader == NOBODY || isOpen && canRelease(i) && !canRelease(leader)))
#define mustAct(i) (isMember(i) && (mustApply(i) || mustLead(i)))

inline protocol() {
    if
    :: mustApply(n) -> outcome[n] = outcomeAfterDecision; applied = applied | (1 << n)
    :: mustLead(n) -> elect()
    :: leader == n && last > 0 -> commit()
    :: mayCheckpoint && canRelease(n) -> append(); tip.checkpoint = outcome[n]
    :: admits && isHopeless -> appendDecision(); tip.decision = FAILED
    :: else ->
        /* A call with a checkpoint is kept, even if no node can finish it again. */
        deadlock = leader == n && seen == NONE && known.checkpoint == NONE && !awaitsRepair &&
            !(mustAct(0) || mustAct(1) || mustAct(2) || mustAct(3) || mustAct(4))
    fi
}

/* Any dissent may lead to a halt, so no count of instances can be unsafe. */
inline dispute() {
    isReady && (known.halted || dissents(0) || dissents(1) || dissents(2) || dissents(3) || dissents(4)) && !known.revoked ->
    appendDecision();
    if
    :: tip.halted = !tip.halted /* a halt, or the operator upholds the result */
    :: tip.checkpoint == WRONG -> tip.halted = false; tip.revoked = true; tip.checkpoint = RIGHT
    fi
}

/* The voters are nodes 0 to size - 1 until then. */
inline changeVoters() {
    leads && !hasChanged -> hasChanged = true;
    append();
    if
    :: !has(tip.voters, NODES - 1) -> tip.voters = (tip.voters << 1) | 1
    :: !has(tip.voters, NODES - 1) -> tip.voters = tip.voters << 1 /* replaces the faulty node */
    :: has(tip.voters, 2) -> tip.voters = tip.voters >> 1
    :: has(tip.voters, 2) -> tip.voters = tip.voters & ~1
    fi
}

active [NODES] proctype Node() {
end:
    do
    :: atomic { known.voters == 0 && n > 0 -> known.voters = (2 << n) - 1 }
    :: atomic {
        isMember(n) ->
        if
        :: true -> protocol()
        :: outcome[n] == NONE -> outcome[n] = RIGHT
        :: outcome[n] == NONE && n == FAULTY -> outcome[n] = WRONG
        /* The answers of a poll may be stale, so a leader may decide whatever the voters have done. */
        :: admits -> appendDecision(); tip.decision = FAILED
        :: admits -> appendDecision(); tip.decision = SKIPPED
        :: dispute()
        :: changeVoters()
        :: leader != n ->
            do
            :: last > 0 -> dropLast()
            :: break
            od;
            elect()
        :: outcome[n] = NONE; /* a crash, after which the node meets the call before its decision again */
            applied = applied & ~(1 << n);
            leader = (leader == n -> NOBODY : leader)
        fi;
        d_step {
            settle(0); settle(1); settle(2); settle(3); settle(4);
            barrier = (leader == NOBODY -> 0 : barrier)
        }
    }
    od
}

/* A replay of the committed log must give the result that a client has seen. */
#define isSafe (!twoResults && (seen == NONE || seen == (known.decision == NONE -> known.checkpoint : known.decision)))

#define invariant(name, condition) never name { do :: assert(condition) od }

invariant(safe_and_live, isSafe && !deadlock)
invariant(one_result, isSafe)
invariant(no_deadlock_of_four, !(deadlock && size(known.voters) == 4))

/* These must fail, or the model would be safe only because nothing happens in it. */
invariant(no_failure_of_finished_call, !(seen == FAILED && size(known.voters) == 5 && count(RIGHT) > 0))
invariant(no_skip_during_change, !(seen == SKIPPED && size(known.voters) == 2 && tip.voters != known.voters))
invariant(no_choice_after_change, !(known.revoked && seen == RIGHT && !has(known.voters, FAULTY)))
