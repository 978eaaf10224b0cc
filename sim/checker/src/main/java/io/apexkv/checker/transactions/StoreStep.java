package io.apexkv.checker.transactions;

import java.util.Optional;
import java.util.SortedMap;

/**
 * What a store says that it did with one version.
 *
 * @param nanos true time at which the first server did it
 * @param values of the keys that it changed; empty for one that it removed
 */
public record StoreStep(long version, long nanos, SortedMap<String, Optional<String>> values) {}
