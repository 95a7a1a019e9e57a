/**
 * Lets several copies of a library register themselves with one JVM. Native libraries, security providers, MBeans and JDBC
 * drivers each have one registry per JVM, in which a second copy would clash with the first, or silently use the first one's
 * classes. {@link io.dsfm.ratis.application.jar.jvm.RedirectedCalls} sends the application's calls here instead, where each class
 * loader finds what it has registered itself. This package knows nothing about builds or instances.
 */
@NullMarked
package io.dsfm.ratis.application.jar.jvm;

import org.jspecify.annotations.NullMarked;
