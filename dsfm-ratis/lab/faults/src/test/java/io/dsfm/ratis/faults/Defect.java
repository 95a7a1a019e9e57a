package io.dsfm.ratis.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The bug of one node's variant, and the policy that meets it. Its text is like {@code reply+leader+faster+earliest}.
 *
 * @param role the node's role when the bug strikes. In a tie, it is the node whose output the operator chooses
 * @param pace how long that node takes for that input, compared with the others
 */
record Defect(Symptom symptom, Role role, Pace pace, Policy policy) {

    enum Symptom {
        /** A wrong reply, from a correct state. */
        REPLY,
        /** A correct reply, and a wrong state that only a later reply shows. */
        STATE,
        EXCEPTION,
        /** So many wrong replies that the policy releases none: from each node's second variant, or from all other nodes. */
        TIE
    }

    enum Role {
        LEADER,
        FOLLOWER
    }

    enum Pace {
        FASTER,
        SLOWER
    }

    enum Policy {
        EARLIEST("earliest"),
        MAJORITY("majority"),
        AGREE("agree:2");

        final String setting;

        Policy(String setting) {
            this.setting = setting;
        }
    }

    static List<Defect> all() {
        List<Defect> all = new ArrayList<>();
        for (Symptom symptom : Symptom.values()) {
            for (Role role : Role.values()) {
                for (Pace pace : Pace.values()) {
                    Stream.of(Policy.values()).forEach(policy -> all.add(new Defect(symptom, role, pace, policy)));
                }
            }
        }
        all.removeIf(each -> each.policy == (each.isTie() ? Policy.EARLIEST : Policy.AGREE));
        return all;
    }

    static Defect parse(String text) {
        return all().stream()
                .filter(each -> each.toString().equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("invalid defect: '" + text + "', accepted: " + all()));
    }

    boolean isTie() {
        return symptom == Symptom.TIE;
    }

    /** Whether the node releases its wrong output if it leads. Otherwise the group must never need an operator. */
    boolean canWin() {
        return policy == Policy.EARLIEST && symptom != Symptom.EXCEPTION;
    }

    /** Whether the group halts, unless a fault changes the leader. */
    boolean halts() {
        return canWin() && role == Role.LEADER;
    }

    @Override
    public String toString() {
        return Stream.of(symptom, role, pace, policy).map(Case::name).collect(Collectors.joining("+"));
    }
}
