package io.dsfm.ratis.stored.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DataDirectoryTest {

    @TempDir
    private Path folder;

    private Path path;

    @BeforeEach
    void choosePath() {
        path = folder.resolve("made/as/needed");
    }

    @Test
    void isMadeAtFirstStartAndAcceptedAtTheNext() throws Exception {
        try (DataDirectory directory = open("g", "n1", "counter", 1)) {
            assertThat(directory.path()).isEqualTo(path).isDirectory();
        }
        Files.createFile(path.resolve("log"));

        open("g", "n1", "counter", 1).close();

        assertThat(path.resolve("dsfm.properties"))
                .content()
                .contains(
                        "format-version=3",
                        "group=g",
                        "node=n1",
                        "application=counter",
                        "specification-version=1",
                        "members=n1");
        assertThat(path.resolve("dsfm.properties.new")).doesNotExist();
    }

    @Test
    void whatWillBeRefusedIsKnownBeforehandAndNothingIsChangedByAsking() throws Exception {
        NodeConfig config = TestConfigs.config("g", "n1", "counter", List.of("fast"), path);
        DataDirectory.check(config, 1);
        assertThat(path).doesNotExist();
        open("g", "n1", "counter", 1).close();

        DataDirectory.check(config, 1);

        assertThatThrownBy(() -> DataDirectory.check(config, 2))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("data of specification version 1");
        open("g", "n1", "counter", 1).close();
    }

    @Test
    void knowsTheVersionOfItsData() throws Exception {
        NodeConfig config = TestConfigs.config("g", "n1", "counter", List.of("fast"), path);
        assertThat(DataDirectory.storedVersion(config, 2)).isEqualTo(2);
        open("g", "n1", "counter", 1).close();

        assertThat(DataDirectory.storedVersion(config, 2)).isEqualTo(1);

        DataIdentity.onVersionChanged(path, 2);
        assertThat(DataDirectory.storedVersion(config, 1)).isEqualTo(2);
        open("g", "n1", "counter", 2).close();
    }

    @Test
    void refusesTheDataOfAnother() throws Exception {
        open("g", "n1", "counter", 1).close();

        assertRefused(() -> open("h", "n1", "counter", 1), "holds data of group g", "data of group h");
        assertRefused(() -> open("g", "n2", "counter", 1), "holds data of node n1", "data of node n2");
        assertRefused(() -> open("g", "n1", "sums", 1), "data of application counter", "data of application sums");
        assertRefused(
                () -> open("g", "n1", "counter", 2), "data of specification version 1", "specification version 2");
        assertRefused(() -> open("h", "n2", "counter", 1), "data of group g, node n1", "group h, node n2, members n2");
    }

    @Test
    void advisesTheEarlierJarFirstForDataOfAnEarlierVersion() throws Exception {
        open("g", "n1", "counter", 1).close();

        assertThatThrownBy(() -> open("g", "n1", "counter", 2))
                .hasMessageContaining("to upgrade this data, start the node with the jar of version 1")
                .hasMessageContaining("'dsfm activate 2'")
                .hasMessageContaining("minSpecificationVersion is 1");
    }

    @Test
    void refusesOtherMembersSinceMajoritiesWereCountedOfThese() throws Exception {
        openAsMemberOf("n3", "n1", "n2").close();

        openAsMemberOf("n1", "n2", "n3").close();
        assertRefused(
                () -> openAsMemberOf("n1", "n2", "n3", "n4", "n5"),
                "holds data of members n1,n2,n3",
                "data of members n1,n2,n3,n4,n5");
        assertRefused(() -> openAsMemberOf("n1", "n2"), "data of members n1,n2,n3", "data of members n1,n2");
    }

    @Test
    void keepsTheMembersFromNowOnWhereTheyWereNotKept() throws Exception {
        openAsMemberOf("n1", "n2", "n3").close();
        Path identity = path.resolve("dsfm.properties");
        Files.writeString(identity, withoutChecksum(identity).replaceFirst("members=.*\n", ""));

        openAsMemberOf("n1", "n2", "n3").close();

        assertThat(identity).content().contains("members=n1,n2,n3");
        assertRefused(() -> openAsMemberOf("n1", "n2"), "data of members n1,n2,n3", "data of members n1,n2");
    }

    private static String withoutChecksum(Path file) throws IOException {
        return Files.readString(file).replaceFirst("# checksum .*\n", "");
    }

    private DataDirectory openAsMemberOf(String... nodes) throws ConfigException, DamagedDataException {
        return DataDirectory.open(TestConfigs.config("g", "n1", List.of(nodes), "counter", List.of("fast"), path), 1);
    }

    @Test
    void refusesAnotherFormat() throws Exception {
        open("g", "n1", "counter", 1).close();
        Path identity = path.resolve("dsfm.properties");
        Files.writeString(identity, withoutChecksum(identity).replace("format-version=3", "format-version=5"));

        assertRefused(() -> open("g", "n1", "counter", 1), "format version 5", "format version 1 to 4");
    }

    /** Version 1.0 accepts formats 1 and 2, and would discard results in blocks. */
    @ParameterizedTest
    @CsvSource({"1, 2, false", "3, 4, true"})
    void keepsTheResultFormatWithWhichItWasCreated(int created, int changed, boolean allowsBlocks) throws Exception {
        new DataIdentity(created, "g", "n1", "counter", 1, "").write(Files.createDirectories(path));

        openAsMemberOf("n1", "n2", "n3").close();
        assertThat(DataIdentity.read(path).formatVersion()).isEqualTo(created);
        assertThat(DataIdentity.read(path).allowsBlocks()).isEqualTo(allowsBlocks);
        assertRefused(() -> openAsMemberOf("n1", "n2"), "data of members n1,n2,n3", "data of members n1,n2");

        DataIdentity.onMembersChanged(path, List.of("n1", "n4"));
        openAsMemberOf("n1", "n2").close();
        assertThat(DataIdentity.read(path).formatVersion()).isEqualTo(changed);
        assertThat(DataIdentity.read(path).allowsBlocks()).isEqualTo(allowsBlocks);
    }

    /** The group's own list counts then, which the node has kept. */
    @Test
    void opensDataOfAGroupThatHasChangedItsMembersWithWhicheverFile() throws Exception {
        openAsMemberOf("n1", "n2", "n3").close();

        DataIdentity.onMembersChanged(path, List.of("n4", "n2", "n1"));

        assertThat(DataIdentity.read(path).members()).isEqualTo("n1,n2,n4");
        openAsMemberOf("n1", "n2", "n3").close();
        openAsMemberOf("n1", "n4").close();
    }

    @Test
    void refusesADirectoryInUseAndKeepsItLocked() throws Exception {
        try (DataDirectory directory = open("g", "n1", "counter", 1)) {
            assertRefused(
                    () -> open("g", "n1", "counter", 1), "is already in use in this process", "a separate directory");
            assertThat(StoppedDirectory.hold(directory.path())).isEmpty();
            Path lock = directory.path().resolve("dsfm.lock");
            Path locks = Path.of("/proc/locks");
            if (Files.exists(locks)) {
                assertThat(Files.readString(locks))
                        .containsPattern(" " + ProcessHandle.current().pid() + " \\S+:"
                                + Files.getAttribute(lock, "unix:ino") + " ");
            }
            assertThat(lock).isNotEmptyFile();
        }
        open("g", "n1", "counter", 1).close();
    }

    @Test
    void refusesADirectoryWithSomebodysFiles() throws Exception {
        Files.createDirectories(path);
        Files.createFile(path.resolve("thesis.tex"));

        assertRefused(() -> open("g", "n1", "counter", 1), "such as thesis.tex", "an empty directory");

        assertThat(path.resolve("dsfm.properties")).doesNotExist();
    }

    @Test
    void acceptsADirectoryThatWasLeftBeforeItHadAnIdentity() throws Exception {
        Files.createDirectories(path.resolve("lost+found"));
        Files.createDirectories(path.resolve(".cache/dsfm")); // the directory is also the home directory
        Files.writeString(path.resolve("dsfm.properties.new"), "format-ver");
        Files.createFile(path.resolve("dsfm.lock"));

        open("g", "n1", "counter", 1).close();
    }

    @Test
    void refusesAFileInItsPlace() throws Exception {
        Files.createDirectories(path.getParent());
        Files.createFile(path);

        assertRefused(() -> open("g", "n1", "counter", 1), path + " is a file", "can write");
    }

    @Test
    void refusesADirectoryThatCannotBeMade() throws Exception {
        Path parent = Files.createFile(folder.resolve("made"));

        assertRefused(() -> open("g", "n1", "counter", 1), parent.toString(), "can write");
    }

    @Test
    void refusesADirectoryWithoutPermission() throws Exception {
        Files.createDirectories(path);
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("r-x------"));
        assumeFalse(Files.isWritable(path), "permissions do not bind this user");

        assertRefused(() -> open("g", "n1", "counter", 1), "no permission", "can write");
    }

    @Test
    void refusesDataThatWereGivenUpUntilTheMarkIsDeleted() throws Exception {
        open("g", "n1", "counter", 1).close();
        AbandonedData.mark(path, folder.resolve("first.backup"));
        AbandonedData.mark(path, folder.resolve("second.backup"));
        AbandonedData.mark(path, folder.resolve("second.backup"));

        NodeConfig config = TestConfigs.config("g", "n1", "counter", List.of("fast"), path);
        for (ThrowingCallable start : List.<ThrowingCallable>of(
                () -> open("g", "n1", "counter", 1),
                () -> DataDirectory.join(config, 1),
                () -> DataDirectory.check(config, 1))) {
            assertThatThrownBy(start)
                    .isInstanceOf(DamagedDataException.class)
                    .hasMessageContaining(
                            "backup=" + folder.resolve("first.backup") + ", " + folder.resolve("second.backup") + ";")
                    .hasMessageContaining("delete " + path.resolve("given-up"))
                    .hasMessageNotContaining("damaged");
        }

        Files.delete(path.resolve("given-up"));
        open("g", "n1", "counter", 1).close();
    }

    /** The mark may have been cut or emptied: the data were given up all the same. */
    @Test
    void refusesDataWithAnEmptyMark() throws Exception {
        open("g", "n1", "counter", 1).close();
        Files.createFile(path.resolve("given-up"));

        assertThatThrownBy(() -> open("g", "n1", "counter", 1)).hasMessageContaining("was abandoned");
    }

    @Test
    void doesNotTakeANodesDataForAStrangersWhenItsIdentityIsMissing() throws Exception {
        Files.createDirectories(path.resolve("raft"));

        assertThatThrownBy(() -> open("g", "n1", "counter", 1))
                .isInstanceOf(DamagedDataException.class)
                .hasMessageContaining("dsfm.properties")
                .hasMessageNotContaining("empty");
    }

    @Test
    void namesADamagedIdentityAndUnlocks() throws Exception {
        open("g", "n1", "counter", 1).close();
        Path identity = path.resolve("dsfm.properties");

        for (String damaged : List.of("", "format-version=1\ngroup=g\n", "format-version=one\n")) {
            Files.writeString(identity, damaged);

            assertThatThrownBy(() -> open("g", "n1", "counter", 1))
                    .isInstanceOf(DamagedDataException.class)
                    .hasMessageContaining("file=" + identity)
                    .hasMessageContaining("copy the file from another node")
                    .hasMessageNotContaining("empty");
            assertThat(identity).hasContent(damaged);
        }
    }

    private DataDirectory open(String group, String node, String application, int specificationVersion)
            throws ConfigException, DamagedDataException {
        return DataDirectory.open(
                TestConfigs.config(group, node, application, List.of("fast"), path), specificationVersion);
    }

    private void assertRefused(ThrowingCallable opening, String found, String accepted) throws IOException {
        assertThatThrownBy(opening)
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("data-directory: '" + path + "' ")
                .hasMessageContaining(found)
                .message()
                .satisfies(message -> assertThat(message.substring(message.indexOf("; accepted: ")))
                        .contains(accepted));
    }
}
