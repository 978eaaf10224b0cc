package io.apexkv.client.core;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A key that a {@link Scan} found. The arrays are the caller's own. A quorum keyspace has no log
 * indexes: there the two numbers are the parts of the {@link #stamp}.
 *
 * @param value empty if the scan asked for keys only
 * @param version the log index at which the value was set; 0 if the scan asked for keys only
 * @param created the log index at which the key was created; 0 if the scan asked for keys only
 */
public record KeyValue(byte[] key, byte[] value, long version, long created) {

  /** The key, read as UTF-8. */
  public String keyText() {
    return new String(key, UTF_8);
  }

  /** The value, read as UTF-8. */
  public String text() {
    return new String(value, UTF_8);
  }

  /** Of a key in a quorum keyspace that was read with its value: the stamp of its write. */
  public QuorumStamp stamp() {
    return new QuorumStamp(version, (int) created);
  }

  @Override
  public String toString() {
    return version == 0 ? keyText() : keyText() + " = " + text();
  }
}
