/**
 * The {@code ladder} variant, built on primitive arrays for low and predictable latency. It depends only on the domain.
 *
 * <p>Orders are nine-word records in pages that never move. They are linked into the queue of their price level, and
 * found through an open-addressing index in which consecutive ids are adjacent. Optional fields (stop price, peak size,
 * deadline) are in a second record, which is indexed by timer id. Stop orders have separate ladders, keyed by stop
 * price. Each side's levels are stored in sorted chunks with the best price last, so activity near the top of the book
 * touches the end of the last chunk. Recently emptied levels stay on their ladder for a while, unless they become the
 * best. While a mark exists, changes are written to an undo journal for rollback.
 *
 * <p>Time, with L levels on a side: adding, filling or cancelling an order at an existing level takes constant time,
 * plus O(log L) to find the price. Adding or removing a level moves at most two chunks of 128 levels, and sometimes the
 * directory of at most L / 32 + 1 chunks. A fill-or-kill order first scans the makers that it would match. Orders are
 * also linked by trader and symbol, so a mass cancel reads only the orders that it cancels. It sorts them first unless
 * they were added by ascending id, and so does a list of open orders.
 *
 * <p>Memory depends on peak usage and not on prices: at most 80 bytes per order, and 104 more per extension, per trader
 * with orders and per symbol in which it has them. A level takes 32 bytes plus 48 in chunks and 24 in the directory,
 * counting the 256 empty levels that may be retained. The fixed cost is one page of each kind (about 1 MB in all), a
 * 1.5 KB chunk per side in use, and about 530 KB at startup.
 *
 * <p>With non-adversarial ids, the index takes 32 bytes per order, and one resize moves at most one of its 64 segments.
 * Segments never shrink. Adversarial ids can fill a single segment, at the normal cost per order. Orders that find no
 * slot in 128 probes go into a sorted map, which takes logarithmic time and about 80 bytes each. Apart from that map,
 * nothing is allocated per order once the pools have grown.
 */
@NullMarked
package io.dsfm.sample.matching.ladder;

import org.jspecify.annotations.NullMarked;
