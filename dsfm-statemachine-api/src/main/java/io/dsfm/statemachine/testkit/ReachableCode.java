package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.ClassFile.Reference;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** What the kit's bytecode scan sees of a variant, for test tools that build on the kit. */
public final class ReachableCode {

    private ReachableCode() {}

    /** Returns the static fields of the application's classes that the variant's code can read or write. */
    public static List<Field> staticFields(StateMachineProvider provider) {
        return staticFields(provider, CodeScan.of(provider, List.of()).applicationMembers());
    }

    /** Returns the static fields among the members. */
    static List<Field> staticFields(StateMachineProvider provider, Collection<Reference> members) {
        Set<Field> fields = new LinkedHashSet<>();
        for (Reference member : members) {
            if (!member.descriptor().isEmpty() && !member.descriptor().startsWith("(")) {
                addIfStatic(member, provider.hostedClass().getClassLoader(), fields);
            }
        }
        return List.copyOf(fields);
    }

    /**
     * Internal: describes each place where the variant's code uses a clock, unseeded random numbers, threads, files, the
     * network, the environment or the order of a hash table.
     *
     * @param allowed prefixes of the names that are exempt
     */
    public static List<String> nondeterminism(StateMachineProvider provider, List<String> allowed) {
        return CodeScan.of(provider, allowed).findings().stream()
                .map(CodeScan.Finding::toString)
                .toList();
    }

    private static void addIfStatic(Reference member, ClassLoader loader, Set<Field> fields) {
        try {
            for (Class<?> type = Class.forName(member.owner(), false, loader);
                    type != null;
                    type = type.getSuperclass()) {
                for (Field field : type.getDeclaredFields()) {
                    if (field.getName().equals(member.name()) && Modifier.isStatic(field.getModifiers())) {
                        fields.add(field);
                    }
                }
            }
        } catch (ClassNotFoundException | LinkageError e) {
            // Code that cannot be loaded does not run.
        }
    }
}
