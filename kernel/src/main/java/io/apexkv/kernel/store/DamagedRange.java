package io.apexkv.kernel.store;

/**
 * A key range that a corrupt table block covers, and that no peer has supplied yet.
 *
 * @param isStuck whether no reachable replica has an intact copy
 * @param isLost whether all replicas have confirmed that
 */
public record DamagedRange(long group, KeySpan span, boolean isStuck, boolean isLost) {}
