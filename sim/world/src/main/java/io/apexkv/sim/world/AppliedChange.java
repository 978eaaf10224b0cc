package io.apexkv.sim.world;

import io.apexkv.kernel.base.Nullable;

/**
 * What an entry did to one key, as a node's storage engine saw it. Keys and values have one
 * character for each byte.
 *
 * @param value null if the key was removed
 * @param hadTimeToLive of a key that was removed
 */
public record AppliedChange(
    int group, long version, String key, @Nullable String value, boolean hadTimeToLive) {}
