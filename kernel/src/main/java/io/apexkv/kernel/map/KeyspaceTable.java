package io.apexkv.kernel.map;

import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The quorum keyspaces of a cluster.
 *
 * @param highest the highest id that any keyspace ever had
 * @param rows ascending by id
 */
public record KeyspaceTable(int highest, List<Keyspace> rows) {
  /** Of a cluster that never had one. */
  public static final KeyspaceTable NONE = new KeyspaceTable(0, List.of());

  /** Most keyspaces at a time. */
  public static final int MAX_ROWS = 32;

  static final int MAX_ID = 0xFFFF;

  public KeyspaceTable {
    rows = List.copyOf(rows);
  }

  /** The keyspace with an id, or null. */
  public @Nullable Keyspace find(int id) {
    for (Keyspace row : rows) {
      if (row.id() == id) {
        return row;
      }
    }
    return null;
  }

  /** The keyspace with a name, or null. */
  public @Nullable Keyspace named(String name) {
    for (Keyspace row : rows) {
      if (row.name().equals(name)) {
        return row;
      }
    }
    return null;
  }

  /** Whether a keyspace was dropped. One that is newer than this table was not. */
  public boolean isDropped(int id) {
    return id <= highest && find(id) == null;
  }

  /** Whether a server holds a copy of any keyspace, or is to get one. */
  public boolean hasCopyOn(int server) {
    for (Keyspace row : rows) {
      if (row.partitionsOn(server) != 0) {
        return true;
      }
    }
    return false;
  }

  /** The same with a new row, or with another one in place of the one with its id. */
  public KeyspaceTable with(Keyspace keyspace) {
    List<Keyspace> changed = new ArrayList<>(without(keyspace.id()).rows);
    changed.add(keyspace);
    changed.sort(Comparator.comparingInt(Keyspace::id));
    return new KeyspaceTable(Math.max(highest, keyspace.id()), changed);
  }

  public KeyspaceTable without(int id) {
    List<Keyspace> left = new ArrayList<>(rows);
    left.removeIf(row -> row.id() == id);
    return new KeyspaceTable(highest, left);
  }
}
