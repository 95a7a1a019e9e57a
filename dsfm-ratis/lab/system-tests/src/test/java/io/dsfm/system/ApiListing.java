package io.dsfm.system;

import io.dsfm.ratis.cli.Dsfm;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfigReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import picocli.CommandLine;

/**
 * Lists what the build on the class path offers, one promise per line. {@code src/test/released/record-api} runs this file on a
 * released build, so it uses no other test class. {@link PublicApiTest} compares those lists with this build's.
 */
final class ApiListing {

    /** The public packages and classes, as in {@code docs/reference/public-api.md}. */
    private static final Pattern PUBLIC = Pattern.compile("""
            io/dsfm/(
                (statemachine | statemachine/testkit | service | service/(client|testkit) | export | export/(jdbc|kafka|worker)) / \\w+
              | ratis/(client|stream|tls|config|embedded|cluster) / \\w+
              | ratis/wire/(Transport|SocketTransport|LocalTransport)
              | ratis/node/(DsfmNode|StateMachineCatalog|Surroundings|NodeStartException|NodeFailedException)
              | ratis/cli/(CommandProvider|CommandException|ExitCode)
            )(\\$\\w+)*\\.class""", Pattern.COMMENTS);

    /** The sample's clients match on these records. */
    private static final Pattern SAMPLE_DOMAIN = Pattern.compile("io/dsfm/sample/matching/domain/[\\w$]+\\.class");

    /** The exceptions that the same page lists. */
    private static final Set<String> INTERNAL = Set.of(
            "Caller",
            "DurableFile",
            "EncodedText",
            "FailureCode",
            "LagTracker",
            "Lease",
            "NearestWord",
            "PathText",
            "ResultCodec",
            "ResultViews",
            "SecretFile",
            "ServiceCalls",
            "ShardDescriptions",
            "ShardLink",
            "ShardRoutes",
            "SqlErrors",
            "TimedConnection");

    private static final Pattern METRIC_ROW =
            Pattern.compile("(?m)^\\| `(\\w+)` \\| (gauge|counter|summary|histogram)");
    private static final String UNKNOWN_KEY = "no-such-key";

    private ApiListing() {}

    /** Adds to the lists. The arguments are the checkout whose jars are on the class path, and the directory of the lists. */
    public static void main(String[] arguments) throws IOException, ClassNotFoundException {
        Path lists = Path.of(arguments[1]);
        List<Class<?>> types = types(PUBLIC).filter(ApiListing::isPublicApi).toList();
        Stream<Class<?>> records = Stream.concat(
                        types.stream(), types(SAMPLE_DOMAIN).filter(ApiListing::isAccessible))
                .filter(Class::isRecord);
        extend(lists.resolve("classes.txt"), types.stream().map(Class::getName));
        extend(lists.resolve("members.txt"), types.stream().flatMap(ApiListing::members));
        extend(lists.resolve("abstract-methods.txt"), types.stream().flatMap(ApiListing::abstractMethods));
        extend(lists.resolve("records.txt"), records.map(ApiListing::recordHeader));
        extend(lists.resolve("options.txt"), options());
        extend(lists.resolve("keys.txt"), keys());
        extend(lists.resolve("metrics.txt"), metrics(Path.of(arguments[0])));
    }

    /** Lists the kind and the supertypes of a type, and the public and protected members that it has or inherits from DSFM. */
    static Stream<String> members(Class<?> type) {
        List<String> lines = new ArrayList<>();
        if (isVisible(type.getModifiers())) {
            lines.add("is " + (type.isInterface() ? "an interface" : "a class"));
        }
        if (isExtensible(type)) {
            lines.add("can be extended");
        }
        if (!Modifier.isAbstract(type.getModifiers()) && type.getConstructors().length > 0) {
            lines.add("can be instantiated");
        }
        hierarchy(type)
                .skip(1)
                .filter(parent -> parent != Object.class && (!isOwn(parent) || isPublicApi(parent)))
                .filter(parent -> parent.getName().matches("(java|io\\.dsfm)\\..*"))
                .forEach(parent -> lines.add("is a " + parent.getName()));
        Stream<Member> inherited = hierarchy(type)
                .filter(ApiListing::isOwn)
                .flatMap(owner ->
                        Stream.concat(Stream.of(owner.getDeclaredFields()), Stream.of(owner.getDeclaredMethods())));
        Stream.concat(Stream.of(type.getDeclaredConstructors()), inherited)
                .filter(member -> isVisible(member.getModifiers()) && !member.isSynthetic())
                .forEach(member -> lines.add(signature(member)));
        return lines.stream().map(line -> type.getName() + ": " + line);
    }

    /** Lists the methods that an implementation must have, or the elements that the use of an annotation must set. */
    static Stream<String> abstractMethods(Class<?> type) {
        if (!isExtensible(type)) {
            return Stream.empty();
        }
        return Stream.concat(Stream.of(type.getMethods()), Stream.of(type.getDeclaredMethods()))
                .filter(method -> Modifier.isAbstract(method.getModifiers()) && method.getDefaultValue() == null)
                .map(method -> type.getName() + ": " + signature(method));
    }

    /** Returns a record's name, followed by its components in order. A record pattern depends on all of them. */
    static String recordHeader(Class<?> type) {
        if (!type.isRecord()) {
            return type.getName() + " is not a record";
        }
        return Stream.of(type.getRecordComponents())
                .map(component -> component.getGenericType().getTypeName() + " " + component.getName())
                .collect(Collectors.joining(", ", type.getName() + "(", ")"))
                .replace("java.lang.", "");
    }

    /** Lists every visible command, and every name of its options. */
    static Stream<String> options() {
        return options("dsfm", Dsfm.commandLine(Map.of(), InputStream.nullInputStream()));
    }

    private static Stream<String> options(String name, CommandLine command) {
        Stream<String> own =
                command.getCommandSpec().optionsMap().keySet().stream().map(option -> name + " " + option);
        Stream<String> below = command.getSubcommands().entrySet().stream()
                .filter(subcommand ->
                        !subcommand.getValue().getCommandSpec().usageMessage().hidden())
                .flatMap(subcommand -> options(name + " " + subcommand.getKey(), subcommand.getValue()));
        return Stream.concat(Stream.of(name), Stream.concat(own, below));
    }

    /** Lists the configuration keys. The reader names those of a section when it rejects an unknown one. */
    static Stream<String> keys() {
        return keys("", "{@}");
    }

    /** In {@code yaml}, an {@code @} stands for the content of the section. */
    private static Stream<String> keys(String section, String yaml) {
        List<String> keys = new ArrayList<>();
        for (String key : acceptedKeys(yaml.replace("@", UNKNOWN_KEY + ": 1"))) {
            keys.add(section + key);
            for (String value : List.of("{@}", "[{@}]")) {
                keys(section + key + ".", yaml.replace("@", key + ": " + value)).forEach(keys::add);
            }
        }
        return keys.stream();
    }

    private static List<String> acceptedKeys(String yaml) {
        try {
            NodeConfigReader.parse(yaml, Path.of("node.yaml"));
            throw new AssertionError("an incomplete configuration was accepted: " + yaml);
        } catch (ConfigException e) {
            return e.problems().stream()
                    .filter(problem -> problem.key().endsWith(UNKNOWN_KEY)
                            && problem.found().startsWith("unknown key"))
                    .flatMap(problem -> Stream.of(problem.accepted().split(", ")))
                    .toList();
        }
    }

    /**
     * Lists the metrics and their types from the reference. {@code MonitoringTest}, {@code ArchivePagesTest} and
     * {@code ExportPagesTest} check that page against what is served.
     */
    static Stream<String> metrics(Path checkout) throws IOException {
        return METRIC_ROW
                .matcher(Files.readString(checkout.resolve("docs/reference/metrics.md")))
                .results()
                .map(row -> row.group(1) + " " + row.group(2));
    }

    static Class<?> load(String name) throws ClassNotFoundException {
        return Class.forName(name, false, Dsfm.class.getClassLoader());
    }

    private static Stream<Class<?>> types(Pattern files) throws IOException, ClassNotFoundException {
        List<Class<?>> types = new ArrayList<>();
        for (String path : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            try (ZipFile jar = new ZipFile(path)) {
                for (String entry : jar.stream()
                        .map(ZipEntry::getName)
                        .filter(files.asMatchPredicate())
                        .toList()) {
                    types.add(load(entry.replace(".class", "").replace('/', '.')));
                }
            }
        }
        return types.stream();
    }

    private static boolean isAccessible(Class<?> type) {
        return isVisible(type.getModifiers()) && (!type.isMemberClass() || isAccessible(type.getDeclaringClass()));
    }

    private static boolean isPublicApi(Class<?> type) {
        if (!isVisible(type.getModifiers())) {
            return false;
        }
        return type.isMemberClass()
                ? isPublicApi(type.getDeclaringClass())
                : PUBLIC.matcher(type.getName().replace('.', '/') + ".class").matches()
                        && !INTERNAL.contains(type.getSimpleName());
    }

    /** Returns a type, followed by all its supertypes. */
    private static Stream<Class<?>> hierarchy(Class<?> type) {
        Stream<Class<?>> parents =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        return Stream.concat(Stream.of(type), parents.flatMap(ApiListing::hierarchy));
    }

    /** Omits the declaring class and the modifiers that a caller does not notice. */
    private static String signature(Member member) {
        String text = member instanceof Field field ? field.toGenericString() : ((Executable) member).toGenericString();
        return text.replace(member.getDeclaringClass().getName() + "." + member.getName(), member.getName())
                .replace(member.getDeclaringClass().getName() + "(", "new(")
                .replaceAll("\\b(public|abstract|default|synchronized|volatile) ", "")
                .replace("java.lang.", "");
    }

    private static boolean isOwn(Class<?> type) {
        return type.getName().startsWith("io.dsfm.");
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static boolean isExtensible(Class<?> type) {
        boolean hasConstructor = Stream.of(type.getDeclaredConstructors())
                .anyMatch(constructor -> isVisible(constructor.getModifiers()));
        return (type.isInterface() || hasConstructor) && !Modifier.isFinal(type.getModifiers()) && !type.isSealed();
    }

    private static void extend(Path list, Stream<String> lines) throws IOException {
        Set<String> all = lines.collect(Collectors.toCollection(TreeSet::new));
        if (Files.exists(list)) {
            all.addAll(Files.readAllLines(list));
        }
        Files.write(list, all);
    }
}
