package io.dsfm.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.dsfm.service.Service;
import io.dsfm.statemachine.VariantSource;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds versions of the project that {@code dsfm new --sample ledger} creates, with the listings of the guide. */
final class LedgerJars {

    static final String TEMPLATE = "dsfm-ratis/cli/src/main/resources/io/dsfm/ratis/template/ledger/src/main";
    private static final Path GUIDE = Path.of("../../../docs/guides/upgrading.md");
    private static final String SOURCES = "META-INF/services/" + VariantSource.class.getName();
    private static final String ACCOUNT = "message Account { int64 id = 1; int64 cents = 2; }";

    private final Path directory;
    private final Path protoc;
    private final Path serviceLibrary;
    private final String proto;
    private final String java;
    private String moreLibraries = "";

    LedgerJars(Path directory) throws IOException {
        this(directory, "ledger");
    }

    LedgerJars(Path directory, String protoPackage) throws IOException {
        this(directory, protoPackage, Path.of("../../.."), locationOf(Service.class));
    }

    /** Uses the sample and the service library of another version of DSFM. */
    LedgerJars(Path directory, String protoPackage, Path checkout, Path serviceLibrary) throws IOException {
        Path template = checkout.resolve(TEMPLATE);
        this.serviceLibrary = serviceLibrary;
        this.directory = Files.createDirectories(directory);
        this.protoc = Files.copy(downloadedProtoc(), directory.resolve("protoc"));
        assertThat(protoc.toFile().setExecutable(true)).isTrue();
        this.proto = replace(Files.readString(template.resolve("proto/ledger.proto")), "@proto-package@", protoPackage);
        this.java = replace(
                Files.readString(template.resolve("java/com/example/ledger/Ledger.java")), "@application@", "ledger");
    }

    /** Returns the guide's code blocks of one language, in order. */
    static List<String> listings(String language) throws IOException {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(Files.readString(GUIDE))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Adds the disk engine to the jars. As a dependency of this module, it would add a variant to every service. */
    LedgerJars withDiskEngine() throws IOException {
        Path versions = locationOf(Message.class)
                .resolve("../../../../../../org/rocksdb/rocksdbjni")
                .normalize();
        Path rocks = Stream.of(filesIn(versions))
                .filter(file -> file.toString().matches(".*-[0-9.]+jar"))
                .max(Comparator.comparing(
                        file -> Runtime.Version.parse(file.getParent().getFileName() + ".1")))
                .orElseThrow();
        moreLibraries = " "
                + Path.of("../../connectors/service-disk/target/classes")
                        .toRealPath()
                        .toUri() + " " + rocks.toUri();
        return this;
    }

    /** The unchanged sample. */
    Path first() throws IOException, InterruptedException {
        return build(1, proto, java);
    }

    /** The sample, with these statements between a transfer's debit and its credit. */
    Path withBug(String statements) throws IOException, InterruptedException {
        String credit = "add(request.getTo(), request.getCents());";
        return build(1, proto, replace(java, credit, statements + credit));
    }

    /** Adds the guide's field, also to the reply of a transfer, and a method that moves an account to a new table. */
    Path second() throws IOException, InterruptedException {
        String messages = replace(secondProto(), "remaining_cents = 1;", "remaining_cents = 1; int64 changes = 2;");
        messages = replace(
                messages, "  rpc Transfer(", "  rpc Archive(GetAccountRequest) returns (Account);\n  rpc Transfer(");
        String code = replace(secondJava(), ".setRemainingCents(", ".setChanges(from.getChanges()).setRemainingCents(");
        code = replace(code, "    public Ledger(State state) {", """
                private final Table<Long, Account> archive;

                public Account archive(GetAccountRequest request) {
                    archive.put(request.getId(), account(request.getId()));
                    return archive.get(request.getId());
                }

                public Ledger(State state) {
                    archive = state.table("archive", Keys.LONG, Account.getDefaultInstance());
                """);
        return build(2, messages, code);
    }

    /** Version 3 has the guide's migration, but gives the number of version 2's field another type. */
    Path incompatible() throws IOException, InterruptedException {
        String messages = replace(secondProto(), "int64 changes = 3;", "string owner = 3; int64 changes = 4;");
        String code =
                replace(secondJava(), "    public Ledger(", listings("java").get(1) + "    public Ledger(");
        return build(3, messages, code);
    }

    /** Builds the sample with edited sources. This replaces an earlier jar of that version. */
    Path edited(int version, UnaryOperator<String> messages, UnaryOperator<String> code)
            throws IOException, InterruptedException {
        return build(version, messages.apply(proto), code.apply(java));
    }

    private String secondProto() throws IOException {
        return replace(proto, ACCOUNT, listings("protobuf").get(0));
    }

    private String secondJava() throws IOException {
        String update = "Account updated = account.toBuilder().setCents(account.getCents() + cents).build();";
        return replace(java, update, listings("java").get(0));
    }

    private static String replace(String text, String old, String replacement) {
        assertThat(text).containsOnlyOnce(old);
        return text.replace(old, replacement);
    }

    private Path build(int version, String messages, String code) throws IOException, InterruptedException {
        Workspace project = new Workspace(directory.resolve("version-" + version));
        project.write("ledger.proto", messages);
        Path sources = project.write("java/Ledger.java", replace(code, "version = 1", "version = " + version))
                .getParent();
        project.start(Map.of(), protoc.toString(), "--java_out=java", "ledger.proto")
                .finish();
        Path classes =
                project.compile("-cp", Workspace.path(serviceLibrary, locationOf(Message.class)), filesIn(sources));

        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        String libraries = Stream.of(
                        serviceLibrary, locationOf(Message.class), locationOf(JsonFormat.class), locationOf(Gson.class))
                .map(library -> library.toUri().toString())
                .collect(Collectors.joining(" "));
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, libraries + moreLibraries);
        Path jar = directory.resolve("ledger-" + version + ".jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream source = Service.class.getClassLoader().getResourceAsStream(SOURCES)) {
            for (Path file : filesIn(classes)) {
                out.putNextEntry(
                        new JarEntry(classes.relativize(file).toString().replace('\\', '/')));
                Files.copy(file, out);
            }
            out.putNextEntry(new JarEntry(SOURCES));
            source.transferTo(out);
            out.putNextEntry(new JarEntry("META-INF/dsfm/services"));
            out.write("com.example.ledger.Ledger\n".getBytes(UTF_8));
        }
        return jar;
    }

    private static Path[] filesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).toArray(Path[]::new);
        }
    }

    /** Returns the compiler that the build has put beside Protobuf's jar in the local Maven repository. */
    private static Path downloadedProtoc() throws IOException {
        Path version = locationOf(Message.class).getParent();
        return Stream.of(filesIn(version.getParent().resolveSibling("protoc").resolve(version.getFileName())))
                .filter(file -> file.toString().endsWith(".exe"))
                .findFirst()
                .orElseThrow();
    }

    private static Path locationOf(Class<?> type) {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
