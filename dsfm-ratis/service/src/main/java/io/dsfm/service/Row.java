package io.dsfm.service;

import com.google.protobuf.Message;

/**
 * An entry of a {@link Table}.
 *
 * @param <K> the key type
 * @param <V> the row type
 */
public record Row<K, V extends Message>(K key, V value) {}
