/** Services whose methods succeed only with values from earlier calls, as a benchmark for the generator. */
@NullMarked
package io.dsfm.service.testkit.workflows;

import org.jspecify.annotations.NullMarked;
