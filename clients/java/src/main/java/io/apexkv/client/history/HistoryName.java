package io.apexkv.client.history;

import io.apexkv.kernel.wire.RevisionRow;
import java.nio.charset.StandardCharsets;

/**
 * A keyspace with history.
 *
 * @param id a later keyspace of the same name has another one
 * @param isLoading whether an import has begun and not ended
 */
public record HistoryName(int id, String name, boolean isLoading) {

  static HistoryName of(RevisionRow row) {
    String name = new String(row.key().toArray(), StandardCharsets.US_ASCII);
    return new HistoryName((int) row.number(0), name, row.number(1) != 0);
  }
}
