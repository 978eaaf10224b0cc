package io.apexkv.client.history;

/**
 * The state of a keyspace with history.
 *
 * @param revision the newest one; a new keyspace has 1
 * @param floor the revision of the last compaction, or 0
 * @param bytes of the keys and values of all versions that are kept
 */
public record HistoryStatus(long revision, long floor, long keys, long bytes) {}
