package io.apexkv.client.history;

import io.apexkv.kernel.wire.RevisionRow;
import java.nio.charset.StandardCharsets;

/**
 * What one revision has made of a key.
 *
 * @param created the revision that created the key; 0 for a deletion
 * @param writes how often it was written since, from 1; 0 for a deletion. etcd calls it "version"
 * @param lease the id of its lease, or 0
 */
public record KeyVersion(
    byte[] key, byte[] value, long revision, long created, long writes, long lease) {

  static KeyVersion of(RevisionRow row) {
    return new KeyVersion(
        row.key().toArray(),
        row.value().toArray(),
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
