package io.apexkv.cli.exchange;

import io.apexkv.kernel.base.Nullable;
import java.time.Instant;

/**
 * An exported key-value pair, without cluster-specific metadata (version, timestamp, lease).
 *
 * @param expiry by this machine's clock; null if the key does not expire
 */
record PortableEntry(String keyspace, byte[] key, byte[] value, @Nullable Instant expiry) {

  int bytes() {
    return key.length + value.length;
  }
}
