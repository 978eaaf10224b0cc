package io.apexkv.client.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.kernel.base.Nullable;
import java.util.Optional;

/**
 * The result of one operation of a {@link Transaction}. Numbers that it does not have are 0.
 *
 * @param found false if the operation needs its key, and that was absent
 * @param version of the key's value; all values that one transaction sets in a group get the same
 * @param created of a read: the version that the key had when it was created
 * @param number the sum of an increment, the length of the value that was set, or a time to live
 * @param value of a read that found its key, else null; the caller's own
 */
public record OperationResult(
    boolean found, long version, long created, long number, byte @Nullable [] value) {

  /** The value, read as UTF-8; empty if there is none. */
  public Optional<String> text() {
    return Optional.ofNullable(value).map(bytes -> new String(bytes, UTF_8));
  }

  @Override
  public String toString() {
    String what = text().orElse(version == 0 ? "done" : Long.toString(number));
    return !found ? "not found" : what + (version == 0 ? "" : " (version " + version + ")");
  }
}
