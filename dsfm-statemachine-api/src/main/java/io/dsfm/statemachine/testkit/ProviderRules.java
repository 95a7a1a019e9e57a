package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.Checkpointable;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Checks the provider contract: valid names, matching versions, and a new instance from each {@code create} call. */
final class ProviderRules {

    private static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,64}");

    private ProviderRules() {}

    /** Throws {@link Mismatch} at the first rule that is broken. */
    static void check(List<StateMachineProvider> providers) {
        StateMachineProvider first = providers.get(0);
        Set<String> variants = new HashSet<>();
        for (StateMachineProvider provider : providers) {
            requireName(provider, "application", provider.application());
            requireName(provider, "variant", provider.variant());
            int version = provider.specificationVersion();
            int min = provider.minSpecificationVersion();
            require(provider, version >= 1, "a specificationVersion from 1", version);
            require(
                    provider,
                    min >= 1 && min <= version,
                    "a minSpecificationVersion from 1 to the specificationVersion",
                    min);
            requireLikeFirst(provider, "minSpecificationVersion", min, first.minSpecificationVersion());
            require(provider, provider.textFormat() != null, "a textFormat", "null");
            requireLikeFirst(
                    provider, "application", "'" + provider.application() + "'", "'" + first.application() + "'");
            requireLikeFirst(provider, "specificationVersion", version, first.specificationVersion());
            String variant = provider.variant();
            require(provider, variants.add(variant), "a unique variant name", "'" + variant + "' again");
            requireOwnInstances(provider);
        }
    }

    private static void requireLikeFirst(StateMachineProvider provider, String what, Object own, Object ofFirst) {
        require(provider, own.equals(ofFirst), "the " + what + " " + ofFirst + " of the first variant", own);
    }

    private static void requireName(StateMachineProvider provider, String what, String name) {
        boolean isValid = name != null && NAME.matcher(name).matches();
        require(provider, isValid, "for " + what + " 1 to 64 characters of a-z, 0-9 and '-'", "'" + name + "'");
    }

    private static void requireOwnInstances(StateMachineProvider provider) {
        StateMachine one;
        StateMachine other;
        try {
            one = provider.create();
            other = provider.create();
        } catch (Throwable e) {
            throw new Mismatch(Check.EXCEPTION, provider.variant(), "an instance could not be created: " + e, e);
        }
        require(provider, one != null && other != null, "an instance", "null");
        require(provider, one != other, "a new instance for every call of create", "the same one again");
        require(
                provider,
                !(one instanceof Checkpointable),
                "an OnDiskProvider that overrides only create(settings, directory)",
                "a Checkpointable machine without a private directory");
        TestInstance.close(provider.variant(), one);
        TestInstance.close(provider.variant(), other);
    }

    private static void require(StateMachineProvider provider, boolean holds, String rule, Object found) {
        if (!holds) {
            String what = "invalid provider: class=" + provider.getClass().getName() + ", found " + found;
            throw new Mismatch(Check.PROVIDER, String.valueOf(provider.variant()), what + ", accepted: " + rule);
        }
    }
}
