package io.apexkv.client.history;

import io.apexkv.kernel.wire.RevisionRow;
import java.nio.charset.StandardCharsets;

/**
 * One MVCC version of a key, like etcd's KeyValue.
 *
 * @param created the revision that created the key; 0 for a deletion
 * @param writes the number of writes since creation, from 1; 0 for a deletion. etcd calls it
 *     "version"
 * @param lease the lease id, or 0
 */
public record KeyVersion(
    byte[] key, byte[] value, long revision, long created, long writes, long lease) {

  static KeyVersion of(RevisionRow row) {
    return new KeyVersion(
        row.key().toArray(),
        row.kind() == RevisionRow.SIZE ? ClauseBuilder.NONE : row.value().toArray(),
        row.number(0),
        row.number(1),
        row.number(2),
        row.number(3));
  }

  public boolean isDeletion() {
    return writes == 0;
  }

  /** The key, read as UTF-8. */
  public String keyText() {
    return new String(key, StandardCharsets.UTF_8);
  }

  /** The value, read as UTF-8. */
  public String valueText() {
    return new String(value, StandardCharsets.UTF_8);
  }
}
