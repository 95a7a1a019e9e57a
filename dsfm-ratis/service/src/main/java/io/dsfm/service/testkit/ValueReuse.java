package io.dsfm.service.testkit;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.dsfm.service.testkit.Exchange.Value;
import io.dsfm.service.testkit.Experience.Origin;
import io.dsfm.service.testkit.Experience.Recipe;
import io.dsfm.statemachine.testkit.SeededRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Supplies one request with values from earlier exchanges, which become its <em>parents</em>. It either follows a recipe, or
 * guesses. A guess is a weighted draw among the values of the field's type.
 */
final class ValueReuse implements MessageGenerator.Reuse {

    /** No one weighting suits all methods, so each request draws its own. */
    private enum Strategy {
        /** Trusts names, and prefers what the service issued. It finds the ids of unrelated entities in several exchanges. */
        BY_NAME,
        /** Stays with one exchange if it can. It finds values that belong together, whatever they are called. */
        BY_EXCHANGE,
        /** Ignores names, which may mislead, and prefers what the service issued. */
        BY_TYPE
    }

    private record Candidate(Exchange exchange, Value value, long weight) {}

    /** Names help more often than they mislead. */
    private static final List<Strategy> STRATEGIES =
            List.of(Strategy.BY_NAME, Strategy.BY_NAME, Strategy.BY_EXCHANGE, Strategy.BY_EXCHANGE, Strategy.BY_TYPE);

    private static final int ISSUED_FACTOR = 4;
    private static final int OWN_FACTOR = 4;
    private static final int PARENT_FACTOR = 32;
    private static final int ONLY_PARENT_FACTOR = 4_096;
    /** Some values must be new, such as a unique name. Half of the guesses have none, or a long request would never fit. */
    private static final List<Integer> NEW_VALUE_PERCENTS = List.of(0, 0, 25, 50);

    private final Experience experience;
    private final SeededRandom random;
    private final MethodDescriptor method;
    private final @Nullable Recipe recipe;
    private final Strategy strategy;
    private final int newValuePercent;
    private final List<Exchange> parents = new ArrayList<>();
    private final Map<FieldPath, Origin> origins = new LinkedHashMap<>();
    /** A value is taken only once, so that a transfer gets two accounts. */
    private final Set<Value> taken = new HashSet<>();

    /** Guesses if the recipe is null. */
    ValueReuse(Experience experience, SeededRandom random, MethodDescriptor method, @Nullable Recipe recipe) {
        this.experience = experience;
        this.random = random;
        this.method = method;
        this.recipe = recipe;
        this.strategy = STRATEGIES.get(random.below(STRATEGIES.size()));
        this.newValuePercent = NEW_VALUE_PERCENTS.get(random.below(NEW_VALUE_PERCENTS.size()));
    }

    @Override
    public Optional<Object> valueFor(FieldPath field) {
        if (recipe == null) {
            return random.chance(newValuePercent, 100) ? Optional.empty() : guess(field);
        }
        Origin origin = recipe.origins().get(field);
        return origin == null ? Optional.empty() : follow(field, origin);
    }

    private Optional<Object> follow(FieldPath field, Origin origin) {
        return parents.stream()
                .filter(parent -> offers(parent, origin))
                .findFirst()
                .or(() -> experience.pickExchange(origin.method(), method, exchange -> offers(exchange, origin)))
                .flatMap(exchange ->
                        Optional.ofNullable(exchange.value(origin.path())).map(value -> take(field, exchange, value)));
    }

    private boolean offers(Exchange exchange, Origin origin) {
        Value value = exchange.value(origin.path());
        return exchange.method().equals(origin.method()) && value != null && !taken.contains(value);
    }

    private Optional<Object> guess(FieldPath field) {
        List<Candidate> candidates = new ArrayList<>();
        parents.forEach(parent -> candidates.addAll(candidates(field, parent, true)));
        experience.pickExchanges(method).forEach(other -> candidates.addAll(candidates(field, other, false)));
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        Candidate drawn = draw(candidates);
        return Optional.of(take(field, drawn.exchange(), drawn.value()));
    }

    private List<Candidate> candidates(FieldPath field, Exchange exchange, boolean isParent) {
        List<Value> values = new ArrayList<>(exchange.ownValues());
        // Nearly all exchanges inherit the oldest ids, whose names would drown out the rest.
        if (isParent || strategy == Strategy.BY_EXCHANGE) {
            values.addAll(exchange.inheritedValues());
        }
        List<Candidate> candidates = new ArrayList<>();
        for (Value value : values) {
            if (field.hasTypeOf(value.path()) && !taken.contains(value)) {
                int own = exchange.owns(value) ? OWN_FACTOR : 1;
                candidates.add(new Candidate(exchange, value, own * weight(field, value, isParent)));
            }
        }
        return candidates;
    }

    private long weight(FieldPath field, Value value, boolean isInParent) {
        long similarity = field.similarity(value.path());
        long issued = value.isIssued() ? ISSUED_FACTOR : 1;
        long parent = isInParent ? PARENT_FACTOR : 1;
        return switch (strategy) {
            case BY_NAME -> similarity * similarity * issued * parent;
            case BY_EXCHANGE -> similarity * (isInParent ? ONLY_PARENT_FACTOR : 1);
            case BY_TYPE -> issued * parent;
        };
    }

    private Candidate draw(List<Candidate> candidates) {
        long left = random.between(
                1, candidates.stream().mapToLong(Candidate::weight).sum());
        for (Candidate candidate : candidates) {
            left -= candidate.weight();
            if (left <= 0) {
                return candidate;
            }
        }
        throw new IllegalStateException("the draw exceeds the sum of the weights: excess=" + left);
    }

    private Object take(FieldPath field, Exchange exchange, Value value) {
        if (!parents.contains(exchange)) {
            parents.add(exchange);
            exchange.markUsedBy(method);
        }
        taken.add(value);
        origins.put(field, new Origin(exchange.method(), value.path()));
        return value.content();
    }

    /** The exchanges that have supplied values, in the order of their first use. */
    List<Exchange> parents() {
        return List.copyOf(parents);
    }

    /** Where the supplied values came from. */
    Recipe usedRecipe() {
        return new Recipe(new LinkedHashMap<>(origins));
    }
}
