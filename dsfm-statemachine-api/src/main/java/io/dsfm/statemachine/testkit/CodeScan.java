package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.Checkpointable;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.OnDiskProvider;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.ClassFile.Method;
import io.dsfm.statemachine.testkit.ClassFile.Reference;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds calls to banned JDK members by walking the call graph of a state machine and its libraries. The walk starts at
 * the SPI methods and at the provider's {@code create} methods, or at the instance methods of a hosted class. An interface call is followed into every implementing
 * class that the code instantiates. Reflection, and calls made inside the JDK, are not seen.
 *
 * <p>The walk does not enter {@linkplain Libraries#isTrusted trusted libraries}. It does enter the class initializers of other
 * libraries, because the objects that they create may be called later, but it reports nothing from there.
 */
final class CodeScan {

    /**
     * A use of a banned member.
     *
     * @param path the call chain, from an SPI method to the method that uses the member
     */
    record Finding(Check check, Reference used, List<String> path) {
        @Override
        public String toString() {
            return path.get(path.size() - 1) + " uses " + used
                    + (path.size() > 1
                            ? ", called through " + String.join(" > ", path.subList(0, path.size() - 1))
                            : "");
        }
    }

    /** A method. {@code isSetup} says that it was reached from a library's class initializer. */
    private record Node(String owner, String name, String descriptor, boolean isSetup) {
        Optional<Method> methodIn(ClassFile file) {
            return file.methods().stream()
                    .filter(method ->
                            method.name().equals(name) && method.descriptor().equals(descriptor))
                    .findFirst();
        }

        @Override
        public String toString() {
            return owner + "." + name;
        }
    }

    private static final Set<String> ENTRY_NAMES = Stream.of(
                    StateMachine.class, Revertible.class, Freezable.class, Checkpointable.class)
            .flatMap(type -> Arrays.stream(type.getMethods()))
            .map(java.lang.reflect.Method::getName)
            .collect(Collectors.toUnmodifiableSet());

    private static final String CREATE = "create";
    private static final String INITIALIZER = "<clinit>";

    /** Methods that the JDK may call on any object. */
    private static final Set<String> OBJECT_METHODS = Set.of("hashCode", "equals", "toString", "compareTo");

    /** JDK supertypes through which the JDK calls nothing but {@link #OBJECT_METHODS}. */
    private static final Set<String> TYPES_WITHOUT_CALLBACKS = Set.of(
            "java.lang.Object",
            "java.lang.Record",
            "java.lang.Enum",
            "java.lang.Comparable",
            "java.lang.Cloneable",
            "java.io.Serializable");

    private static final int MAX_FINDINGS = 20;

    private final List<ClassLoader> loaders;
    private final Libraries libraries;
    private final List<String> allowed;
    private final Map<String, Set<String>> supertypes = new HashMap<>();
    private final Map<String, Optional<ClassFile>> classes = new HashMap<>();
    /** Maps each reached method to its first caller; an entry point maps to itself. */
    private final Map<Node, Node> reachedFrom = new LinkedHashMap<>();

    private final Deque<Node> toVisit = new ArrayDeque<>();
    private final Set<String> created = new LinkedHashSet<>();
    /** The types in {@code created} that only class initializers of libraries instantiate. */
    private final Set<String> createdInSetup = new HashSet<>();
    /** Maps each virtual call to one of its callers. */
    private final Map<Node, Node> virtualCalls = new LinkedHashMap<>();

    private final List<Finding> findings = new ArrayList<>();
    private final Set<Reference> used = new LinkedHashSet<>();
    private final Set<Reference> assigned = new LinkedHashSet<>();
    /** Whether the code may use files. The {@link IoRecorder} shows which ones it uses. */
    private final boolean isOnDisk;

    private boolean isHosted;

    private CodeScan(Class<?> provider, Class<?> machine, List<String> allowed) {
        this.loaders = List.of(Libraries.loaderOf(machine), Libraries.loaderOf(provider));
        this.libraries = new Libraries(List.of(machine, provider));
        this.allowed = allowed;
        this.isOnDisk = OnDiskProvider.class.isAssignableFrom(provider);
    }

    /** Scans a state machine and its provider, skipping names that start with an {@code allowed} prefix. */
    static CodeScan of(Class<?> provider, Class<?> machine, List<String> allowed) {
        CodeScan scan = new CodeScan(provider, machine, allowed);
        // Scan the state machine first, so that its findings are not attributed to the provider.
        scan.enter(machine.getName(), ENTRY_NAMES);
        scan.enter(provider.getName(), Set.of(CREATE));
        scan.follow();
        return scan;
    }

    /** Scans a provider and its machines, or else the class that they host. */
    static CodeScan of(StateMachineProvider provider, List<String> allowed) {
        if (Providers.isHost(provider)) {
            CodeScan scan = new CodeScan(provider.hostedClass(), provider.hostedClass(), allowed);
            scan.startHosted(provider.hostedClass());
            return scan;
        }
        return of(provider.getClass(), new Variant(provider).machineClass(), allowed);
    }

    List<Finding> findings() {
        return findings;
    }

    boolean uses(Pattern member) {
        return used.stream()
                .anyMatch(reference -> member.matcher(reference.toString()).matches());
    }

    List<Reference> applicationMembers() {
        return used.stream()
                .filter(reference -> load(reference.owner()).isPresent() && libraries.isApplication(reference.owner()))
                .toList();
    }

    /** The static fields that the code assigns outside class initialization. */
    Set<Reference> assigned() {
        return assigned;
    }

    /** The names of the reached classes that take a lock anywhere. */
    Set<String> lockingClasses() {
        return reachedFrom.keySet().stream()
                .map(Node::owner)
                .distinct()
                .filter(type -> load(type).filter(ClassFile::takesLock).isPresent())
                .collect(Collectors.toSet());
    }

    /** The host may call any instance method. */
    private void startHosted(Class<?> hosted) {
        isHosted = true;
        enter(
                hosted.getName(),
                Stream.<Class<?>>iterate(hosted, Objects::nonNull, Class::getSuperclass)
                        .flatMap(type ->
                                Stream.concat(Stream.of(type.getDeclaredMethods()), Stream.of(type.getMethods())))
                        .filter(method -> !Modifier.isStatic(method.getModifiers()))
                        .map(java.lang.reflect.Method::getName)
                        .collect(Collectors.toSet()));
        follow();
    }

    /** Adds the named methods and the initializers of a class as entry points. */
    private void enter(String entered, Set<String> names) {
        for (String type : supertypes(entered)) {
            load(type).ifPresent(file -> {
                for (Method method : file.methods()) {
                    if (names.contains(method.name())
                            || type.equals(entered) && method.name().startsWith("<")) {
                        Node node = new Node(type, method.name(), method.descriptor(), false);
                        reach(node, node);
                    }
                }
            });
        }
        created.add(entered);
    }

    private void follow() {
        while (!toVisit.isEmpty() && findings.size() < MAX_FINDINGS) {
            Node node = toVisit.remove();
            load(node.owner()).flatMap(node::methodIn).ifPresent(method -> visit(node, method));
        }
    }

    private void visit(Node node, Method method) {
        method.references().forEach(reference -> use(node, reference));
        if (!method.assigned().isEmpty() && path(node).stream().noneMatch(caller -> caller.endsWith(INITIALIZER))) {
            assigned.addAll(method.assigned());
        }
        if (isHosted && !node.isSetup() && libraries.isApplication(node.owner())) {
            HashIteration.find(method)
                    .filter(collection -> !isAllowed(collection.toString()))
                    .ifPresent(collection -> findings.add(new Finding(Check.HASH_ORDER, collection, path(node))));
        }
    }

    private void use(Node from, Reference reference) {
        if (isAllowed(reference.toString())) {
            return;
        }
        used.add(reference);
        Optional<Check> banned = BannedMembers.find(reference).filter(check -> check != Check.FILE || !isOnDisk);
        if (banned.isPresent()) {
            Finding finding = new Finding(banned.get(), reference, path(from));
            if (!from.isSetup()
                    && findings.stream().noneMatch(other -> other.toString().equals(finding.toString()))) {
                findings.add(finding);
            }
            return;
        }
        if (load(reference.owner()).isEmpty()) {
            return;
        }
        for (String type : supertypes(reference.owner())) {
            reach(new Node(type, INITIALIZER, "()V", !libraries.isApplication(type)), from);
        }
        if (reference.name().equals("new")) {
            create(reference.owner(), from);
            return;
        }
        Node call = new Node(reference.owner(), reference.name(), reference.descriptor(), from.isSetup());
        resolve(call.owner(), call, from);
        if (reference.isVirtual() && virtualCalls.putIfAbsent(call, from) == null) {
            for (String type : List.copyOf(created)) {
                dispatch(type, call, from);
            }
        }
    }

    private void create(String type, Node from) {
        if (created.add(type)) {
            virtualCalls.forEach((call, caller) -> dispatch(type, call, caller));
            if (from.isSetup()) {
                createdInSetup.add(type);
            }
        } else if (from.isSetup() || !createdInSetup.remove(type)) {
            return;
        }
        boolean isCalledByLibrary = supertypes(type).stream()
                .anyMatch(other -> isOpaque(other) && !TYPES_WITHOUT_CALLBACKS.contains(other));
        load(type).ifPresent(file -> {
            for (Method method : file.methods()) {
                if (isCalledByLibrary && !method.name().startsWith("<") || OBJECT_METHODS.contains(method.name())) {
                    reach(new Node(type, method.name(), method.descriptor(), from.isSetup()), from);
                }
            }
        });
    }

    /** Follows a virtual call into an instantiated type, if that type is a subtype of the call's owner. */
    private void dispatch(String type, Node call, Node from) {
        if (supertypes(type).contains(call.owner())) {
            resolve(type, call, from);
        }
    }

    /** Follows a call into the type's own method, or into the inherited one. */
    private void resolve(String type, Node call, Node from) {
        load(type).ifPresent(file -> {
            if (call.methodIn(file).isPresent()) {
                reach(new Node(type, call.name(), call.descriptor(), call.isSetup()), from);
            } else {
                file.supertypes().forEach(supertype -> resolve(supertype, call, from));
            }
        });
    }

    /** Returns the type and all its supertypes, as far as they can be read. */
    private Set<String> supertypes(String type) {
        return supertypes.computeIfAbsent(type, this::findSupertypes);
    }

    private Set<String> findSupertypes(String type) {
        Set<String> all = new LinkedHashSet<>();
        Deque<String> left = new ArrayDeque<>(List.of(type));
        while (!left.isEmpty()) {
            String next = left.remove();
            if (all.add(next)) {
                load(next).ifPresent(file -> left.addAll(file.supertypes()));
            }
        }
        return all;
    }

    private void reach(Node node, Node from) {
        if (!isAllowed(node.toString()) && reachedFrom.putIfAbsent(node, from) == null) {
            toVisit.add(node);
        }
    }

    private List<String> path(Node node) {
        Deque<String> path = new ArrayDeque<>();
        Node at = node;
        path.addFirst(at.toString());
        while (!reachedFrom.get(at).equals(at)) {
            at = reachedFrom.get(at);
            path.addFirst(at.toString());
        }
        return List.copyOf(path);
    }

    private boolean isAllowed(String name) {
        return allowed.stream().anyMatch(name::startsWith);
    }

    /** Loads a class; empty if it is opaque or cannot be read. */
    private Optional<ClassFile> load(String name) {
        return classes.computeIfAbsent(name, this::read);
    }

    private Optional<ClassFile> read(String name) {
        if (isOpaque(name) || name.startsWith("[")) {
            return Optional.empty();
        }
        for (ClassLoader loader : loaders) {
            try (InputStream in = loader.getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in != null) {
                    return Optional.of(ClassFile.read(in));
                }
            } catch (IOException e) {
                return Optional.empty();
            }
        }
        return Optional.empty();
    }

    /** Whether the walk stops at the class. Such code may call any method of an object that implements its types. */
    private static boolean isOpaque(String name) {
        return Libraries.isJdk(name) || Libraries.isTrusted(name) || Libraries.isOnDiskWrapper(name);
    }
}
