package io.apexkv.kernel.map;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The quorum keyspaces of a cluster.
 *
 * @param highest the highest id that any keyspace ever had
 * @param rows ascending by id
 * @param droppedNames under which a server may still serve a dropped keyspace, because it has not
 *     heard of the drop. A new keyspace with such a name gets no copies yet
 * @param clocksMeetMillis until this Unix time, stamps are ahead of the wall clocks: see {@link
 *     #stampMillis}
 */
public record KeyspaceTable(
    int highest, List<Keyspace> rows, List<String> droppedNames, long clocksMeetMillis) {

  /** Of a cluster that never had one. */
  public static final KeyspaceTable NONE = new KeyspaceTable(0, List.of());

  /** Most keyspaces at a time. */
  public static final int MAX_ROWS = 32;

  /** Most keyspaces and dropped names together. */
  static final int MAX_NAMES = 2 * MAX_ROWS;

  static final int MAX_ID = 0xFFFF;

  public KeyspaceTable {
    rows = List.copyOf(rows);
    droppedNames = List.copyOf(droppedNames);
  }

  /** A table without dropped names, whose stamps follow the wall clocks. */
  public KeyspaceTable(int highest, List<Keyspace> rows) {
    this(highest, rows, List.of(), 0);
  }

  /**
   * The time of a stamp that is made at a time of the wall clock. After clocks were set back it is
   * ahead of them, and goes at half their pace until they meet. So it still orders writes by time.
   */
  public long stampMillis(long wallMillis) {
    return wallMillis < clocksMeetMillis ? (wallMillis + clocksMeetMillis) / 2 : wallMillis;
  }

  /** The same, whose {@link #stampMillis} has this value at that time of the wall clock. */
  public KeyspaceTable withStampMillis(long stampMillis, long wallMillis) {
    return new KeyspaceTable(highest, rows, droppedNames, 2 * stampMillis - wallMillis);
  }

  /** The same with each placed keyspace in its next epoch, on the same servers. */
  public KeyspaceTable inNextEpochs() {
    KeyspaceTable next = this;
    for (Keyspace row : rows) {
      next = row.isPlaced() ? next.with(row.placed(row.copies(), row.next())) : next;
    }
    return next;
  }

  public KeyspaceTable withDroppedNames(List<String> names) {
    return new KeyspaceTable(highest, rows, names, clocksMeetMillis);
  }

  /** Whether the servers have nothing to tell each other. */
  public boolean isIdle() {
    return rows.isEmpty() && droppedNames.isEmpty();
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
    return new KeyspaceTable(
        Math.max(highest, keyspace.id()), changed, droppedNames, clocksMeetMillis);
  }

  public KeyspaceTable without(int id) {
    List<Keyspace> left = new ArrayList<>(rows);
    left.removeIf(row -> row.id() == id);
    return new KeyspaceTable(highest, left, droppedNames, left.isEmpty() ? 0 : clocksMeetMillis);
  }

  /** The keyspace whose name is in a range, or null. It allocates nothing. */
  public @Nullable Keyspace named(ByteBuffer buffer, int offset, int length) {
    for (int row = 0; row < rows.size(); row++) {
      String known = rows.get(row).name();
      int same = 0;
      while (known.length() == length
          && same < length
          && known.charAt(same) == buffer.get(offset + same)) {
        same++;
      }
      if (same == length) {
        return rows.get(row);
      }
    }
    return null;
  }
}
