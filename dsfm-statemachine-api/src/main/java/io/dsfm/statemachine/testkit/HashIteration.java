package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.testkit.ClassFile.Method;
import io.dsfm.statemachine.testkit.ClassFile.Reference;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Recognizes a method that creates a hash collection and iterates over it. With keys such as strings, the order changes only
 * with the JDK, so no test run can expose it. Without data flow analysis, this gives the benefit of the doubt to a method that
 * also sorts or has an ordered collection.
 */
final class HashIteration {

    private static final Pattern ORDERED =
            Pattern.compile("java\\.util\\.((Tree|LinkedHash|Enum)(Map|Set)\\.\\S+|[\\w.]+\\.sort(ed)?) .*");
    private static final Pattern NEW_MAP = Pattern.compile("java\\.util\\.(HashMap\\.(<init>|newHashMap) .*"
            + "|stream\\.Collectors\\.(toMap|groupingBy) (?!.*Supplier;).*)");
    private static final Pattern NEW_SET =
            Pattern.compile("java\\.util\\.(HashSet\\.(<init>|newHashSet)|stream\\.Collectors\\.toSet) .*");
    private static final Pattern OVER_MAP =
            Pattern.compile("java\\.util\\.(Hash)?Map\\.(entrySet|keySet|values|forEach) .*");
    private static final Pattern OVER_SET =
            Pattern.compile("java\\.util\\.(Hash)?Set\\.(iterator|stream|forEach|toArray) .*");

    private HashIteration() {}

    static Optional<Reference> find(Method method) {
        List<Reference> calls = method.references();
        if (calls.stream().anyMatch(call -> matches(ORDERED, call))) {
            return Optional.empty();
        }
        boolean hasMap = false;
        boolean hasSet = false;
        // A collection that a call or a field has just supplied is not the method's own.
        boolean isSupplied = false;
        for (Reference call : calls) {
            if (!isSupplied && ((hasMap && matches(OVER_MAP, call)) || (hasSet && matches(OVER_SET, call)))) {
                return Optional.of(new Reference(
                        hasMap && matches(OVER_MAP, call) ? "java.util.HashMap" : "java.util.HashSet",
                        call.name(),
                        call.descriptor(),
                        true));
            }
            hasMap |= matches(NEW_MAP, call);
            hasSet |= matches(NEW_SET, call);
            // The body of a lambda comes between a collection and its forEach.
            if (!call.name().startsWith("lambda$")) {
                isSupplied =
                        call.descriptor().endsWith("Map;") || call.descriptor().endsWith("Set;");
            }
        }
        return Optional.empty();
    }

    private static boolean matches(Pattern pattern, Reference call) {
        return pattern.matcher(call + " " + call.descriptor()).matches();
    }
}
