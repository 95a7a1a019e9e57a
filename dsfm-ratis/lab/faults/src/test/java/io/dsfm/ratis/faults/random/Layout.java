package io.dsfm.ratis.faults.random;

import java.util.List;

/** The rows of {@code docs/concepts/layouts.md}, in order. */
enum Layout {
    SINGLE("earliest"),
    SINGLE_MAJORITY("majority"),
    PAIR("earliest", "sticky:16"),
    PAIR_AGREE("agree:2"),
    SPREAD("earliest"),
    SPREAD_MAJORITY("majority"),
    TRIPLE_AGREE("agree:2");

    /** One for each node that a group can have. */
    static final List<String> VARIANTS = List.of("a", "b", "c", "d", "e", "f");

    /** The layouts that compare different variants before a release. */
    static final List<Layout> COMPARING = List.of(PAIR_AGREE, SPREAD_MAJORITY, TRIPLE_AGREE);

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    final List<String> policies;

    Layout(String... policies) {
        this.policies = List.of(policies);
    }

    int number() {
        return List.of(values()).indexOf(this) + 1;
    }

    List<String> variantsOn(String node) {
        return switch (this) {
            case SINGLE, SINGLE_MAJORITY -> VARIANTS.subList(0, 1);
            case PAIR, PAIR_AGREE -> VARIANTS.subList(0, 2);
            case SPREAD, SPREAD_MAJORITY -> List.of(VARIANTS.get(Integer.parseInt(node.substring(1)) - 1));
            case TRIPLE_AGREE -> VARIANTS.subList(0, 3);
        };
    }

    boolean hasOneVariant() {
        return this == SINGLE || this == SINGLE_MAJORITY;
    }
}
