package io.apexkv.sim.world;

/**
 * A write of a quorum keyspace, as the engine of a server has it.
 *
 * @param keyspace its id
 * @param isHint whether the server keeps it for others
 * @param value a byte for each character; empty for a tombstone
 */
public record StoredWrite(
    int keyspace, boolean isHint, String key, WriteStamp stamp, String value) {}
