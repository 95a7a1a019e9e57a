/**
 * The {@code dsfm} command line. Every command exits with one of the {@linkplain io.dsfm.ratis.cli.ExitCode documented
 * exit codes}. Results go to standard output and everything else to standard error. Other modules add commands through
 * {@link io.dsfm.ratis.cli.CommandProvider}.
 *
 * <p>The subpackages group the commands by what a person wants to do. A command parses its arguments and prints; work on
 * stored data belongs in the node's module.
 */
@NullMarked
package io.dsfm.ratis.cli;

import org.jspecify.annotations.NullMarked;
