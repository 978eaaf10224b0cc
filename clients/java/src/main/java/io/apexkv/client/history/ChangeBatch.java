package io.apexkv.client.history;

import java.util.List;

/**
 * The next changes of a {@link ChangeFeed}, in their order. No revision is split.
 *
 * @param complete the feed has now given all its changes up to this revision
 * @param revision the keyspace's newest one, at a moment after the batch was asked for
 * @param floor the revision of its last compaction
 */
public record ChangeBatch(List<KeyChange> changes, long complete, long revision, long floor) {}
