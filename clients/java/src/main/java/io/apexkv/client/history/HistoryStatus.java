package io.apexkv.client.history;

/**
 * The status of a keyspace with history.
 *
 * @param revision the current revision; 1 in a new keyspace
 * @param floor the compact revision, or 0
 * @param bytes the size of the keys and values of all retained versions
 */
public record HistoryStatus(long revision, long floor, long keys, long bytes) {}
