package io.apexkv.kernel.store;

/**
 * A key range that a corrupt table block covers, and that no peer has supplied yet.
 *
 * @param isLost whether the repair is stuck: no reachable replica has an intact copy
 */
public record DamagedRange(long group, KeySpan span, boolean isLost) {}
