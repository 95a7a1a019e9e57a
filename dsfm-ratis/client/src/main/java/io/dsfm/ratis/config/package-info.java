/**
 * A node's configuration: the immutable {@link io.dsfm.ratis.config.NodeConfig} and its YAML reader and writer. This
 * package does not depend on the code that uses these values.
 */
@NullMarked
package io.dsfm.ratis.config;

import org.jspecify.annotations.NullMarked;
