package io.apexkv.cli.backup;

import io.apexkv.admin.ClusterClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.Scan;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorWord;
import java.util.Arrays;
import java.util.Iterator;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Scans a quorum keyspace that a partitioned node may not know. After that node's refusal the
 * client prefers another node, where the scan resumes.
 */
final class ResumingScan {

  private final Function<Scan, Iterator<KeyValue>> scanner;
  private final int maxRetries;
  private @Nullable Iterator<KeyValue> items;
  private byte @Nullable [] lastKey;

  /** {@code maxRetries} ends the scan of a dropped keyspace, which all nodes refuse. */
  ResumingScan(Function<Scan, Iterator<KeyValue>> scanner, int maxRetries) {
    this.scanner = scanner;
    this.maxRetries = maxRetries;
  }

  /** The next item; null at the end. */
  @Nullable
  KeyValue next() {
    for (int retries = 0; ; retries++) {
      try {
        if (items == null) {
          items = scanner.apply(rest());
        }
        if (!items.hasNext()) {
          return null;
        }
        KeyValue item = items.next();
        lastKey = item.key();
        return item;
      } catch (ApexException failed) {
        if (retries == maxRetries
            || !ErrorWord.REFUSED.matches(String.valueOf(failed.getMessage()))) {
          throw failed;
        }
        items = null;
        LockSupport.parkNanos(ClusterClient.RETRY_PAUSE.toNanos());
      }
    }
  }

  private Scan rest() {
    return lastKey == null
        ? Scan.all()
        : Scan.all().from(Arrays.copyOf(lastKey, lastKey.length + 1));
  }
}
