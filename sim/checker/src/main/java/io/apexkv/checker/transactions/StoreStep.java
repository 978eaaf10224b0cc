package io.apexkv.checker.transactions;

import java.util.Optional;
import java.util.SortedMap;

/**
 * The changes that a store reports having applied at one version.
 *
 * @param nanos the true time at which the first server applied them
 * @param values the new values by key; empty for a deleted key
 */
public record StoreStep(long version, long nanos, SortedMap<String, Optional<String>> values) {}
