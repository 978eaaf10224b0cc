package io.apexkv.client.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.kernel.base.Nullable;
import java.util.Optional;

/** The answer to a read or a write in a quorum keyspace. */
public final class Stamped implements Outcome {

  private final byte @Nullable [] value;
  private final long time;
  private final int origin;
  private final boolean isSloppy;

  /** Takes the bytes over. */
  public Stamped(byte @Nullable [] value, long time, int origin, boolean isSloppy) {
    this.value = value;
    this.time = time;
    this.origin = origin;
    this.isSloppy = isSloppy;
  }

  /** What a read has found; the caller's own. Empty if the key is absent, and for a write. */
  public Optional<byte[]> value() {
    return Optional.ofNullable(value);
  }

  /** The value, read as UTF-8. */
  public Optional<String> text() {
    return value().map(bytes -> new String(bytes, UTF_8));
  }

  /** The stamp of this write, or of the write or deletion that this read has found. */
  public WriteStamp stamp() {
    return new WriteStamp(time, origin);
  }

  /**
   * Whether other servers stood in for copies of the key. A sloppy read may have missed any write,
   * and reads may miss a sloppy write for a while.
   */
  public boolean isSloppy() {
    return isSloppy;
  }

  @Override
  public String toString() {
    return text().orElse("no value") + " (" + stamp().instant() + (isSloppy ? ", sloppy)" : ")");
  }
}
