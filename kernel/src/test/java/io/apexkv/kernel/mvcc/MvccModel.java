package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.node.MiniHistory.Row;
import io.apexkv.kernel.wire.RevisionRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The specification of an MVCC keyspace: a list of all changes, which is never compacted. */
final class MvccModel {

  /** A new version, and the live version that it replaced. */
  record Event(Row version, @Nullable Row previous) {}

  final List<Event> events = new ArrayList<>();
  final TreeMap<String, Row> current = new TreeMap<>();

  /** Expiry times by lease id. */
  final TreeMap<Long, Long> leases = new TreeMap<>();

  long revision = 1;
  long compactRevision;

  MvccModel copy() {
    MvccModel copy = new MvccModel();
    copy.events.addAll(events);
    copy.current.putAll(current);
    copy.leases.putAll(leases);
    copy.revision = revision;
    copy.compactRevision = compactRevision;
    return copy;
  }

  void put(String key, String value, long lease) {
    Row old = current.get(key);
    long created = old == null ? revision + 1 : old.created();
    long writes = old == null ? 1 : old.writes() + 1;
    Row row = new Row(RevisionRow.VERSION, revision + 1, created, writes, lease, key, value);
    events.add(new Event(row, current.put(key, row)));
  }

  void delete(Predicate<Row> filter) {
    for (Row old : current.values().stream().filter(filter).toList()) {
      Row tombstone = new Row(RevisionRow.VERSION, revision + 1, 0, 0, 0, old.key(), "");
      events.add(new Event(tombstone, current.remove(old.key())));
    }
  }

  /** Ends a transaction. It gets a revision only if it changed a key. */
  void commit() {
    revision = events.isEmpty() ? revision : events.getLast().version().revision();
  }

  void revoke(long lease) {
    leases.remove(lease);
    delete(row -> row.lease() == lease);
    commit();
  }

  void expireLeases(long nowMillis) {
    leases.entrySet().stream()
        .filter(lease -> lease.getValue() <= nowMillis)
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::revoke);
  }

  TreeMap<String, Row> at(long wanted) {
    return before(wanted + 1, 0);
  }

  /** The state after the first {@code position} changes of a revision. */
  TreeMap<String, Row> before(long wanted, long position) {
    long left = position;
    TreeMap<String, Row> state = new TreeMap<>();
    for (Event event : events) {
      if (event.version().revision() < wanted
          || (event.version().revision() == wanted && left-- > 0)) {
        state.put(event.version().key(), event.version());
      }
    }
    state.values().removeIf(row -> row.writes() == 0);
    return state;
  }

  /** The versions that a read or a watch at the compact revision or later can return. */
  List<Row> reachable() {
    List<Row> rows = new ArrayList<>(at(compactRevision).values());
    rows.removeIf(row -> row.revision() == compactRevision);
    events.stream()
        .map(Event::version)
        .filter(row -> row.revision() >= compactRevision)
        .forEach(rows::add);
    return rows;
  }
}
