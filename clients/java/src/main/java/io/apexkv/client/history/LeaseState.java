package io.apexkv.client.history;

import io.apexkv.kernel.wire.RevisionRow;
import java.util.List;

/**
 * A lease of a keyspace with history.
 *
 * @param revision the keyspace's newest one
 * @param keys empty unless they were asked for
 */
public record LeaseState(
    long revision, long id, long timeToLiveMillis, long leftMillis, List<byte[]> keys) {

  static LeaseState of(long revision, RevisionRow row, List<byte[]> keys) {
    return new LeaseState(revision, row.number(0), row.number(1), row.number(2), keys);
  }
}
