package io.apexkv.client.history;

import io.apexkv.kernel.base.Nullable;

/**
 * One change of a key.
 *
 * @param previous null if it was not asked for, if the key was absent, or if it is compacted
 */
public record KeyChange(KeyVersion version, @Nullable KeyVersion previous) {}
