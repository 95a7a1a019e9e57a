/**
 * The soak test, which {@code soak.sh} runs: a service under load, faults and deploys for a long time, to find resources that
 * grow without bound. {@link io.dsfm.export.soak.Soak} is the entry point. A build runs only the tests in this package.
 */
package io.dsfm.export.soak;
