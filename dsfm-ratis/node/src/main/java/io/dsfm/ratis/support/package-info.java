/** Threads, files, processes and metrics, for all other packages. It knows nothing of Raft, clients or nodes. */
@NullMarked
package io.dsfm.ratis.support;

import org.jspecify.annotations.NullMarked;
