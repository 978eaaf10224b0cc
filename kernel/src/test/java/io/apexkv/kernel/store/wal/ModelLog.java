package io.apexkv.kernel.store.wal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** What the log of a node should hold, in the simplest form; also what a recovery showed. */
public final class ModelLog implements LogVisitor {

  /** An entry, encoded. */
  record Entry(long term, String bytes) {}

  /** One group. */
  static final class Group {
    long term;
    long votedFor;

    /** The entry behind which the log begins, and its term; 0 for none. */
    long before;

    long termBefore;
    final List<Entry> entries = new ArrayList<>();
    boolean hasHead;

    long lastIndex() {
      return before + entries.size();
    }

    long lastTerm() {
      return entries.isEmpty() ? termBefore : entries.getLast().term();
    }

    /** Whether both hold the same, as far as both reach back, and one reaches the other's begin. */
    private boolean agrees(Group other) {
      long from = Math.max(before, other.before);
      return lastIndex() == other.lastIndex()
          && lastTerm() == other.lastTerm()
          && from <= lastIndex()
          && behind(from).equals(other.behind(from));
    }

    /** The term of the entry before this index. */
    long termBefore(long index) {
      return index - 1 <= before ? termBefore : entries.get((int) (index - 2 - before)).term();
    }

    List<Entry> behind(long index) {
      return entries.subList((int) (index - before), entries.size());
    }
  }

  final List<Group> groups = new ArrayList<>();

  ModelLog(int groupCount) {
    for (int i = 0; i < groupCount; i++) {
      groups.add(new Group());
    }
  }

  Group group(long id) {
    return groups.get((int) id - 1);
  }

  ModelLog copy() {
    ModelLog copy = new ModelLog(groups.size());
    for (int i = 0; i < groups.size(); i++) {
      copy.groups.get(i).term = groups.get(i).term;
      copy.groups.get(i).votedFor = groups.get(i).votedFor;
      copy.groups.get(i).before = groups.get(i).before;
      copy.groups.get(i).termBefore = groups.get(i).termBefore;
      copy.groups.get(i).entries.addAll(groups.get(i).entries);
    }
    return copy;
  }

  /** Whether the logs are the same, but for where they begin. */
  boolean hasEntriesOf(ModelLog other) {
    for (int i = 0; i < groups.size(); i++) {
      if (!groups.get(i).agrees(other.groups.get(i))) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void hardState(long group, long term, long votedFor) {
    group(group).term = term;
    group(group).votedFor = votedFor;
  }

  @Override
  public void head(long group, long lastIndex, long lastTerm) {
    Group log = group(group);
    if (!log.hasHead) {
      begin(log, lastIndex, lastTerm);
    } else if (lastIndex != log.lastIndex() || lastTerm != log.lastTerm()) {
      throw new AssertionError("a head tells the state before its segment");
    }
  }

  @Override
  public void start(long group, long firstIndex, long termBefore) {
    begin(group(group), firstIndex - 1, termBefore);
  }

  /** The log has the entries up to this one no more. */
  void forget(long group, long index, long term) {
    Group log = group(group);
    if (index <= log.before || log.termBefore(index + 1) != term) {
      throw new AssertionError("what is forgotten was there");
    }
    log.entries.subList(0, (int) (index - log.before)).clear();
    log.before = index;
    log.termBefore = term;
  }

  private static void begin(Group log, long before, long termBefore) {
    log.hasHead = true;
    log.before = before;
    log.termBefore = termBefore;
    log.entries.clear();
  }

  @Override
  public void truncate(long group, long fromIndex, long termBefore) {
    Group log = group(group);
    if (fromIndex <= log.before) {
      begin(log, fromIndex - 1, termBefore);
    } else {
      log.behind(fromIndex - 1).clear();
    }
    if (log.lastTerm() != termBefore) {
      throw new AssertionError("a truncation tells the term before it");
    }
  }

  @Override
  public void entries(
      long group, long firstIndex, int count, ByteBuffer buffer, int offset, int length) {
    List<Entry> entries = group(group).entries;
    if (firstIndex != group(group).lastIndex() + 1) {
      throw new AssertionError("entries follow");
    }
    List<Entry> decoded = decode(count, buffer, offset, length);
    entries.addAll(decoded);
  }

  /** Cuts encoded entries apart. */
  static List<Entry> decode(int count, ByteBuffer buffer, int offset, int length) {
    List<Entry> decoded = new ArrayList<>();
    int at = offset;
    for (int i = 0; i < count; i++) {
      int bytes = 24 + buffer.getInt(at);
      byte[] entry = new byte[bytes];
      buffer.get(at, entry);
      decoded.add(new Entry(buffer.getLong(at + 8), hex(entry)));
      at += bytes;
    }
    if (at != offset + length) {
      throw new AssertionError("whole entries");
    }
    return decoded;
  }

  public static String hex(byte[] bytes) {
    return java.util.HexFormat.of().formatHex(bytes);
  }
}
