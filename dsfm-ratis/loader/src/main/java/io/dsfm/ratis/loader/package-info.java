/**
 * The file loader: reads CSV and JSON Lines as the requests of a service, and writes table dumps that load again. Start with
 * {@link io.dsfm.ratis.loader.InputFile}. It connects to no group, and knows no command.
 */
@NullMarked
package io.dsfm.ratis.loader;

import org.jspecify.annotations.NullMarked;
