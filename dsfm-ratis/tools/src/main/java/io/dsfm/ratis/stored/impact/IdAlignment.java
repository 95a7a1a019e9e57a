package io.dsfm.ratis.stored.impact;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Pairs the ids of two executions of a call by the {@linkplain Effect effects} that contain them, in about linear time.
 *
 * <p>The fixed build ran with markers: ids that no other value equals. They show which places hold ids, so an amount that
 * happens to equal an original id is not taken for one. The pairs are found in this order:
 *
 * <ol>
 *   <li>the only id on each side that is in certain places;
 *   <li>ids whose effects are equal apart from ids;
 *   <li>ids that share the most values that no other id has, which is a guess;
 *   <li>the remaining ids that are in the same places, in their order, which is a guess too.
 * </ol>
 */
final class IdAlignment {

    /** An effect with more ids, such as a list of them, says nothing about any one, and would take quadratic time. */
    private static final int EFFECT_IDS_MAX = 16;

    /** The places of an id, and the other values of the effects that contain it. */
    private record Usage(long id, Set<String> places, Set<String> traits) {}

    /** The ids of each side that are not paired yet, in the order in which they were taken. */
    private final Map<Long, Usage> markers;

    private final Map<Long, Usage> originals;
    private final Map<Long, Long> pairs = new HashMap<>();
    private boolean isUncertain;

    /**
     * Aligns the ids of one counter. Both lists of ids are in the order in which they were taken.
     *
     * @param idPlaces the places that hold an id of any counter
     */
    IdAlignment(
            List<Effect> marked,
            List<Long> markerIds,
            List<Effect> original,
            List<Long> originalIds,
            Set<String> idPlaces) {
        Set<String> places = placesOf(marked, markerIds);
        markers = usages(marked, markerIds, places, idPlaces);
        originals = usages(original, originalIds, places, idPlaces);
        pairSoleIds();
        pairInOrder(Usage::traits);
        int exactPairs = pairs.size();
        pairByUniqueTraits();
        pairInOrder(Usage::places);
        boolean hasGuessed = pairs.size() > exactPairs;
        boolean haveBothIdsLeft = !markers.isEmpty() && !originals.isEmpty();
        isUncertain |= hasGuessed || haveBothIdsLeft;
    }

    /** Returns the original id for each marker that has one. */
    Map<Long, Long> pairs() {
        return pairs;
    }

    /** Whether a pair is a guess, or both sides have ids left. */
    boolean isUncertain() {
        return isUncertain;
    }

    static Set<String> placesOf(List<Effect> effects, List<Long> ids) {
        Set<String> texts = ids.stream().map(String::valueOf).collect(Collectors.toSet());
        return effects.stream()
                .flatMap(effect -> effect.values().entrySet().stream())
                .filter(value -> texts.contains(value.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private static Map<Long, Usage> usages(
            List<Effect> effects, List<Long> ids, Set<String> places, Set<String> idPlaces) {
        Map<Long, Usage> usages = new LinkedHashMap<>();
        Map<String, Usage> byText = new HashMap<>();
        for (long id : ids) {
            Usage usage = new Usage(id, new HashSet<>(), new HashSet<>());
            usages.put(id, usage);
            byText.put(Long.toString(id), usage);
        }
        for (Effect effect : effects) {
            Map<String, String> values = effect.values();
            List<String> held =
                    values.keySet().stream().filter(places::contains).toList();
            if (held.size() > EFFECT_IDS_MAX) {
                continue;
            }
            for (String place : held) {
                Usage usage = byText.get(values.get(place));
                if (usage != null) {
                    usage.places.add(place);
                    values.forEach((other, value) ->
                            usage.traits.add(place + " " + other + (idPlaces.contains(other) ? "" : "=" + value)));
                }
            }
        }
        return usages;
    }

    private void pairSoleIds() {
        Map<Set<String>, Queue<Usage>> candidates = group(originals.values(), Usage::places);
        group(markers.values(), Usage::places).forEach((places, own) -> {
            Queue<Usage> others = candidates.get(places);
            if (own.size() == 1 && others != null && others.size() == 1) {
                pair(own.element().id, others.element().id);
            }
        });
    }

    private void pairInOrder(Function<Usage, Set<String>> likeness) {
        Map<Set<String>, Queue<Usage>> candidates = group(originals.values(), likeness);
        group(markers.values(), likeness).forEach((key, own) -> {
            Queue<Usage> others = candidates.getOrDefault(key, new ArrayDeque<>());
            // If a group of alike ids has another size now, nothing says which of them was added or dropped.
            isUncertain |= !others.isEmpty() && others.size() != own.size();
            while (!own.isEmpty() && !others.isEmpty()) {
                pair(own.remove().id, others.remove().id);
            }
        });
    }

    private void pairByUniqueTraits() {
        record Candidate(long marker, long original) {}
        Map<String, Long> originalByTrait = uniqueTraits(originals.values());
        Map<Candidate, Integer> votes = new HashMap<>();
        uniqueTraits(markers.values()).forEach((trait, marker) -> {
            if (originalByTrait.containsKey(trait)) {
                votes.merge(new Candidate(marker, originalByTrait.get(trait)), 1, Integer::sum);
            }
        });
        Comparator<Candidate> ranking = Comparator.<Candidate>comparingInt(each -> -votes.get(each))
                .thenComparingLong(Candidate::marker)
                .thenComparingLong(Candidate::original);
        votes.keySet().stream().sorted(ranking).forEachOrdered(candidate -> {
            if (markers.containsKey(candidate.marker) && originals.containsKey(candidate.original)) {
                pair(candidate.marker, candidate.original);
            }
        });
    }

    /** Returns the traits that only one id has, with that id. */
    private static Map<String, Long> uniqueTraits(Collection<Usage> usages) {
        Map<String, Long> owners = new HashMap<>();
        Set<String> shared = new HashSet<>();
        for (Usage usage : usages) {
            for (String trait : usage.traits) {
                if (owners.put(trait, usage.id) != null) {
                    shared.add(trait);
                }
            }
        }
        shared.forEach(owners::remove);
        return owners;
    }

    /** Leaves out the ids that are in no effect. */
    private static Map<Set<String>, Queue<Usage>> group(Collection<Usage> usages, Function<Usage, Set<String>> key) {
        return usages.stream()
                .filter(usage -> !usage.places.isEmpty())
                .collect(Collectors.groupingBy(key, Collectors.toCollection(ArrayDeque::new)));
    }

    private void pair(long marker, long original) {
        pairs.put(marker, original);
        markers.remove(marker);
        originals.remove(original);
    }
}
