/**
 * A minimal application that reads every byte of its input, for benchmarks that vary the input length. The matching
 * engine is unsuitable, because its orders have fixed lengths and it would skip padding.
 */
@NullMarked
package io.dsfm.demo.bench.counter;

import org.jspecify.annotations.NullMarked;
