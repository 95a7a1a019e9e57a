/** Operating a running group: its status, its members, its leader, snapshots and skips. */
@NullMarked
package io.dsfm.ratis.cli.group;

import org.jspecify.annotations.NullMarked;
