/**
 * The fault enumeration: whole nodes in one process, with one fault at one message of one protocol per case. Start with
 * {@code FaultEnumerationTest}. It uses only what a program or an operator can: public classes and the client protocol.
 */
package io.dsfm.ratis.faults;
