package io.apexkv.client.history;

import io.apexkv.kernel.wire.RevisionRow;
import java.nio.charset.StandardCharsets;

/**
 * The catalog entry of a keyspace with history.
 *
 * @param id a recreated keyspace of the same name gets a new id
 * @param isLoading whether an import is unfinished
 */
public record HistoryName(int id, String name, boolean isLoading) {

  static HistoryName of(RevisionRow row) {
    String name = new String(row.key().toArray(), StandardCharsets.US_ASCII);
    return new HistoryName((int) row.number(0), name, row.number(1) != 0);
  }
}
