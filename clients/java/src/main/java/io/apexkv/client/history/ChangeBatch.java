package io.apexkv.client.history;

import java.util.List;

/**
 * The next changes of a {@link ChangeFeed}, in order. No revision is split across batches.
 *
 * @param complete the feed has delivered all its changes up to this revision
 * @param revision the keyspace's current revision, at some time after the batch was requested
 * @param floor the compact revision
 */
public record ChangeBatch(List<KeyChange> changes, long complete, long revision, long floor) {}
