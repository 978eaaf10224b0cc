package io.apexkv.client.history;

import io.apexkv.kernel.wire.RevisionRow;
import java.util.List;

/**
 * A lease of a keyspace with history.
 *
 * @param revision the keyspace's current revision
 * @param keys empty unless requested
 */
public record LeaseState(
    long revision, long id, long timeToLiveMillis, long leftMillis, List<byte[]> keys) {

  static LeaseState of(long revision, RevisionRow row, List<byte[]> keys) {
    return new LeaseState(revision, row.number(0), row.number(1), row.number(2), keys);
  }
}
