/** What a service is written with: typed handlers, tables, events and timers. */
@NullMarked
package io.dsfm.service;

import org.jspecify.annotations.NullMarked;
