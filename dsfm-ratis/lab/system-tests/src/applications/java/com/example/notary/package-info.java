/**
 * A notary that registers the owners of public keys, as a low-level state machine and as a service. This package has
 * their common code, which uses each library in its usual way and takes no care of class loaders.
 *
 * <p>{@code ApplicationsIT} compiles these sources against every released version, so they can use only the oldest API.
 */
package com.example.notary;
