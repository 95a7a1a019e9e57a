package io.dsfm.demo;

import java.nio.file.Path;

/** The data that lies beside the project and is no part of it. */
public final class SharedData {

    /** Names the folder with the data. */
    public static final String PROPERTY = "dsfm.shared";

    private SharedData() {}

    /** The folder with samples of real order flow, which may not exist. */
    public static Path lobster() {
        return folder("data").resolve("lobster");
    }

    /** The folder with the checks of what was released, which may not exist. */
    public static Path released() {
        return folder("released");
    }

    /** Tests run in the folder of their module. */
    private static Path folder(String name) {
        String shared = System.getProperty(PROPERTY);
        Path folder = shared == null ? Path.of("..", "..", "..", "..", "shared") : Path.of(shared);
        return folder.resolve(name).toAbsolutePath().normalize();
    }
}
