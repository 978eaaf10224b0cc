package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.KeyVersion;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A {@link KeyVersion} with value equality, for the model. Strings have one char per byte. */
record ModelVersion(
    String key, String value, long revision, long created, long writes, long lease) {
  private static final int SHOWN_CHARS = 16;

  static ModelVersion of(KeyVersion actual) {
    return new ModelVersion(
        text(actual.key()),
        text(actual.value()),
        actual.revision(),
        actual.created(),
        actual.writes(),
        actual.lease());
  }

  static List<ModelVersion> of(List<KeyVersion> actual) {
    return actual.stream().map(ModelVersion::of).toList();
  }

  static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  boolean isDeletion() {
    return writes == 0;
  }

  boolean isIn(KeyInterval keys) {
    int order = key.compareTo(text(keys.key()));
    String end = text(keys.end());
    return end.isEmpty() ? order == 0 : order >= 0 && (end.equals("\0") || key.compareTo(end) < 0);
  }

  ModelVersion deletedAt(long later) {
    return new ModelVersion(key, "", later, 0, 0, 0);
  }

  ModelVersion withoutValue() {
    return new ModelVersion(key, "", revision, created, writes, lease);
  }

  @Override
  public String toString() {
    return isDeletion()
        ? shown(key) + " deleted at " + revision
        : (shown(key) + " = " + shown(value) + " at " + revision)
            + (" (created " + created + ", write " + writes + ", lease " + lease + ")");
  }

  private static String shown(String text) {
    StringBuilder shown = new StringBuilder("'");
    for (int i = 0; i < Math.min(SHOWN_CHARS, text.length()); i++) {
      char each = text.charAt(i);
      if (each >= ' ' && each <= '~') {
        shown.append(each);
      } else {
        shown.append("\\x").append(Integer.toHexString(0x100 + each), 1, 3);
      }
    }
    return shown + (text.length() > SHOWN_CHARS ? "...' of " + text.length() + " bytes" : "'");
  }
}
