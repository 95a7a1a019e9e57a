/**
 * A FIX 4.4 order entry gateway for the matching engine, as an example to copy. It uses QuickFIX/J, DSFM's public client
 * API and the engine's codecs.
 *
 * <p>The gateway decides nothing that a trader is told. The engine's package {@code orderentry} keeps the ClOrdIDs, the
 * orders and the unconfirmed reports in the group, and the gateway carries messages in both directions:
 *
 * <pre>{@code
 * trader --> FixAdapter --> FixSession --> StepQueue --> GroupLink --> group
 *                                                                        |
 * trader <-- SessionStore <-- ReportSender <-- ResultReader <------------+
 * }</pre>
 *
 * <ul>
 *   <li>Only the process that holds the {@code Lease} can act. Any other one is a standby.
 *   <li>A request uses up its FIX sequence number only once the group has executed it. After a crash, either the group has
 *       the request or the trader resends it.
 *   <li>The files are a cache of the FIX sessions. Without them, a trader resets its sequence numbers, and gets every report
 *       that it has not confirmed.
 * </ul>
 *
 * <p>Start reading at {@code ActiveGateway}.
 */
@NullMarked
package io.dsfm.sample.matching.fix;

import org.jspecify.annotations.NullMarked;
