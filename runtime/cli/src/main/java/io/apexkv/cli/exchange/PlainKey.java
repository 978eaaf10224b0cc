package io.apexkv.cli.exchange;

import io.apexkv.kernel.base.Nullable;
import java.time.Instant;

/**
 * A key without what only its own cluster knows: its version, its stamp, its lease.
 *
 * @param expiry by the clock of this machine; null if the key does not expire
 */
record PlainKey(String keyspace, byte[] key, byte[] value, @Nullable Instant expiry) {

  int bytes() {
    return key.length + value.length;
  }
}
