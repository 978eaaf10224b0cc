package io.apexkv.client.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.kernel.base.Nullable;
import java.util.Optional;

/**
 * One change of a watched key. The arrays are the caller's own.
 *
 * @param group each group counts its own versions
 * @param version the log index of the change; all changes of one transaction in a group have the
 *     same
 * @param value the new value; empty unless the kind is PUT
 * @param previousVersion 0 if the key was absent, or if the watch did not ask for previous values
 * @param previous the value before; null if {@code previousVersion} is 0
 */
public record WatchEvent(
    Kind kind,
    long group,
    long version,
    byte[] key,
    byte[] value,
    long previousVersion,
    byte @Nullable [] previous) {
  /** What happened to the key. */
  public enum Kind {
    /** It got a value, by any command. */
    PUT,
    /** It was deleted. */
    DELETED,
    /** It was removed because its time to live was over. */
    EXPIRED
  }

  /** The key, read as UTF-8. */
  public String keyText() {
    return new String(key, UTF_8);
  }

  /** The new value, read as UTF-8. */
  public String text() {
    return new String(value, UTF_8);
  }

  /** The previous value, read as UTF-8. */
  public Optional<String> previousText() {
    return previous == null ? Optional.empty() : Optional.of(new String(previous, UTF_8));
  }

  /** Without its version: {@code PUT color red (was blue)}. */
  @Override
  public String toString() {
    return kind
        + " "
        + keyText()
        + (kind == Kind.PUT ? " " + text() : "")
        + previousText().map(text -> " (was " + text + ")").orElse("");
  }
}
