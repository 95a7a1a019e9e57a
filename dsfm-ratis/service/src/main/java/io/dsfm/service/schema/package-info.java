/** Describes one version of a service, and checks it against the other versions. */
@NullMarked
package io.dsfm.service.schema;

import org.jspecify.annotations.NullMarked;
