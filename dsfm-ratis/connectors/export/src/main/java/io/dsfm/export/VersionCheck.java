package io.dsfm.export;

/**
 * Keeps an exporter from misreading the events of an application version that it does not know.
 *
 * <p>Threading: the exporter's thread.
 */
@FunctionalInterface
public interface VersionCheck {

    /**
     * Called with the active version at the start and after every change, before any result of that version is written.
     *
     * @throws ExportException to stop the export
     */
    void require(String application, int version) throws ExportException;
}
