/**
 * Tests a service without nodes, on the real runtime and with any test framework. Use
 * {@link io.dsfm.service.testkit.ServiceTester} for examples, and {@link io.dsfm.service.testkit.ServiceTestKit} for
 * generated calls.
 */
@NullMarked
package io.dsfm.service.testkit;

import org.jspecify.annotations.NullMarked;
