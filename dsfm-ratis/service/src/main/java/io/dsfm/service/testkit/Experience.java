package io.dsfm.service.testkit;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.dsfm.service.schema.Schema;
import io.dsfm.statemachine.testkit.SeededRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What a generator has learned from the latest successful calls of each method: their {@linkplain Exchange values}, and the
 * <em>recipes</em> of their requests. A recipe says where each field's value came from, such as "{@code payment_id} from the
 * {@code id} in a response of {@code Authorize}". It works again with newer exchanges, so a lucky guess is needed only once.
 */
final class Experience {

    /** A path in the exchanges of a method, which may have inherited it. */
    record Origin(MethodDescriptor method, FieldPath path) {}

    /** Fields without an origin get new values. The map's order must not depend on hash codes. */
    record Recipe(Map<FieldPath, Origin> origins) {}

    private static final int EXCHANGES_MAX = 32;
    private static final int RECIPES_MAX = 16;
    private static final int EMPTY_RECIPES_MIN = 2;
    private static final int SHORTER_RECIPE_ONE_IN = 4;
    private static final int ANY_EXCHANGE_ONE_IN = 4;

    private final SeededRandom random;
    private final Map<MethodDescriptor, FieldPath> requestRoots = new HashMap<>();
    private final Map<MethodDescriptor, FieldPath> responseRoots = new HashMap<>();
    private final Map<Descriptor, FieldPath> eventRoots = new HashMap<>();
    /** Newest first. */
    private final Map<MethodDescriptor, List<Exchange>> exchanges = new LinkedHashMap<>();
    /** A recipe is listed once for each success, so those that work best take over. */
    private final Map<MethodDescriptor, List<Recipe>> recipes = new HashMap<>();

    Experience(SeededRandom random) {
        this.random = random;
    }

    FieldPath requestRoot(MethodDescriptor method) {
        return requestRoots.computeIfAbsent(method, absent -> FieldPath.root(method.getName()));
    }

    void addExchange(CallGenerator.Choice call, Message response, List<Message> events) {
        MethodDescriptor method = call.method();
        List<Exchange> parents = startsWorkflow(method) ? List.of() : call.parents();
        int element = random.below(Integer.MAX_VALUE);
        Exchange exchange = new Exchange(method, call.caller(), parents, element);
        exchange.addRequest(requestRoot(method), call.request());
        exchange.addOutput(responseRoots.computeIfAbsent(method, absent -> FieldPath.root(method.getName())), response);
        // Only the first event of each type is kept, so each gets its turn at the front.
        List<Message> rotated = new ArrayList<>(events);
        Collections.rotate(rotated, -element);
        for (Message event : rotated) {
            Descriptor type = event.getDescriptorForType();
            exchange.addOutput(eventRoots.computeIfAbsent(type, absent -> FieldPath.root(type.getName())), event);
        }
        if (!Schema.isQuery(method)) {
            parents.forEach(parent -> parent.onFollowUp(exchange));
        }
        addFirst(exchanges.computeIfAbsent(method, absent -> new ArrayList<>()), exchange, EXCHANGES_MAX);
    }

    void addRecipe(MethodDescriptor method, Recipe recipe) {
        // With several origins, some may be in fields that accept anything.
        if (recipe.origins().size() == 1 && !startsWorkflow(method)) {
            recipe.origins().forEach((field, origin) -> origin.path().addAlias(field));
        }
        addFirst(recipes.computeIfAbsent(method, absent -> new ArrayList<>()), recipe, RECIPES_MAX);
    }

    /**
     * Whether the method needs no earlier call, so that the values it reuses do not link it to one. A single success without
     * them says little, since small ids can be guessed.
     */
    private boolean startsWorkflow(MethodDescriptor method) {
        List<Recipe> latest = recipes.getOrDefault(method, List.of());
        return latest.stream().filter(recipe -> recipe.origins().isEmpty()).count() >= EMPTY_RECIPES_MIN;
    }

    private static <T> void addFirst(List<T> list, T newest, int sizeMax) {
        if (list.size() == sizeMax) {
            list.remove(sizeMax - 1);
        }
        list.add(0, newest);
    }

    /** Sometimes leaves out an origin. If the call still succeeds, the field gets new values from then on. */
    Optional<Recipe> pickRecipe(MethodDescriptor method) {
        Optional<Recipe> recipe = pick(recipes.getOrDefault(method, List.of()));
        return random.chance(1, SHORTER_RECIPE_ONE_IN) ? recipe.map(this::shorten) : recipe;
    }

    private Recipe shorten(Recipe recipe) {
        Map<FieldPath, Origin> origins = new LinkedHashMap<>(recipe.origins());
        pick(List.copyOf(origins.keySet())).ifPresent(origins::remove);
        return new Recipe(origins);
    }

    /** Whether the method has succeeded so often that its recipes can be trusted. */
    boolean isPracticed(MethodDescriptor method) {
        return exchanges.getOrDefault(method, List.of()).size() >= RECIPES_MAX;
    }

    /** Picks an exchange of each method that has succeeded, for a request of {@code user}. */
    List<Exchange> pickExchanges(MethodDescriptor user) {
        List<Exchange> picked = new ArrayList<>();
        for (MethodDescriptor method : exchanges.keySet()) {
            pickExchange(method, user, exchange -> true).ifPresent(picked::add);
        }
        return picked;
    }

    /**
     * Mostly picks the newest exchange that is fresh for {@code user}, since an id or a version is often good for one call.
     * The other picks repeat calls, and race with those in flight.
     */
    Optional<Exchange> pickExchange(MethodDescriptor method, MethodDescriptor user, Predicate<Exchange> isSuitable) {
        List<Exchange> all = exchanges.getOrDefault(method, List.of());
        if (!random.chance(1, ANY_EXCHANGE_ONE_IN)) {
            for (Exchange exchange : all) {
                if (exchange.isFreshFor(user) && isSuitable.test(exchange)) {
                    return Optional.of(exchange);
                }
            }
        }
        return pick(all.stream().filter(isSuitable).toList());
    }

    private <T> Optional<T> pick(List<T> values) {
        return values.isEmpty() ? Optional.empty() : Optional.of(values.get(random.below(values.size())));
    }
}
