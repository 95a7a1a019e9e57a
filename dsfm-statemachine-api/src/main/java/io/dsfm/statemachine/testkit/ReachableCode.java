package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.ClassFile.Reference;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** What the kit's bytecode scan sees of a variant, for test tools that build on the kit. */
public final class ReachableCode {

    private ReachableCode() {}

    /** Returns the static fields of the application's classes that the variant's code can read or write. */
    public static List<Field> staticFields(StateMachineProvider provider) {
        Set<Field> fields = new LinkedHashSet<>();
        for (Reference member : CodeScan.of(provider, List.of()).applicationMembers()) {
            if (!member.descriptor().isEmpty() && !member.descriptor().startsWith("(")) {
                addIfStatic(member, provider.hostedClass().getClassLoader(), fields);
            }
        }
        return List.copyOf(fields);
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
