/**
 * Stores the application's jars and loads them, so that two builds with the same class names can run side by side. Such
 * a jar shares only the state machine API, logging and the JDK with the program that loads it. The application's class
 * path has a class loader too, which keeps its libraries apart from DSFM's. Instances that run at the same
 * time each have their own copy of a build's classes.
 */
@NullMarked
package io.dsfm.ratis.application.jar;

import org.jspecify.annotations.NullMarked;
