package io.apexkv.client.history;

import io.apexkv.kernel.wire.RevisionRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** A version of a key, whose value may be left out, and the size of that value. */
public record SizedVersion(KeyVersion version, int valueBytes) {

  static SizedVersion of(RevisionRow row) {
    return new SizedVersion(
        KeyVersion.of(row),
        row.kind() == RevisionRow.SIZE
            ? row.value().buffer().getInt(row.value().offset())
            : row.value().length());
  }

  /** The versions of some rows. */
  public static List<KeyVersion> versions(Collection<SizedVersion> rows) {
    List<KeyVersion> versions = new ArrayList<>(rows.size());
    rows.forEach(row -> versions.add(row.version));
    return versions;
  }

  /** The bytes of the value that were left out. */
  public int missingBytes() {
    return valueBytes - version.value().length;
  }
}
