/**
 * The adapter for jars with an older dsfm-service. Only this package knows that library's private methods, its untyped
 * store protocol and the names of its system tables. Those versions no longer change, so all of that can be relied on.
 */
@NullMarked
package io.dsfm.ratis.application.jar.older;

import org.jspecify.annotations.NullMarked;
