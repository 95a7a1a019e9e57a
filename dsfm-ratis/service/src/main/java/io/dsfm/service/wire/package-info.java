/** The bytes of inputs, outputs and rows. They do not depend on the version of the Protobuf library. */
@NullMarked
package io.dsfm.service.wire;

import org.jspecify.annotations.NullMarked;
