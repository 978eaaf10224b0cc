package io.apexkv.sim.feature.keyspaces;

import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.sim.world.StoredWrite;
import io.apexkv.sim.world.WriteStamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * What happened in one quorum keyspace: what clients asked and were told, what servers stored, and
 * when disks were destroyed.
 */
final class StampedHistory {
  private final KeyspaceSettings settings;

  /** By key, in the order of their sending. */
  private final TreeMap<String, List<StampedCall>> calls = new TreeMap<>();

  /** By key: all that any server has ever stored. Only this has the stamps of unanswered writes. */
  private final TreeMap<String, List<StoredWrite>> stored = new TreeMap<>();

  /** The same, to look one up. A planted bug can store so many that a list would take minutes. */
  private final Set<StoredWrite> distinct =
      new TreeSet<>(
          Comparator.comparing(StoredWrite::stamp)
              .thenComparing(StoredWrite::key)
              .thenComparing(StoredWrite::value)
              .thenComparing(StoredWrite::isHint)
              .thenComparingInt(StoredWrite::keyspace));

  /** The moments at which a disk was destroyed. */
  private final List<Long> losses = new ArrayList<>();

  /** The moments at which a server found its copies damaged. */
  private final List<Long> refills = new ArrayList<>();

  private final List<QuorumScanPage> pages = new ArrayList<>();

  /** What these say of each key that they cover, as if it had been read. */
  private final List<StampedCall> scanned = new ArrayList<>();

  private long moments;
  private boolean hasExcusedLoss;

  /** Nothing has happened. */
  StampedHistory(KeyspaceSettings settings) {
    this.settings = settings;
  }

  KeyspaceSettings settings() {
    return settings;
  }

  /** A client sends a request. Until it is answered, its outcome is unknown. */
  StampedCall sent(StampedCall.Wish wish, int node, long connection) {
    StampedCall call = new StampedCall(wish, node, connection, ++moments);
    calls.computeIfAbsent(wish.key(), key -> new ArrayList<>()).add(call);
    return call;
  }

  /** Its answer is STAMPED. */
  void answered(StampedCall call, WriteStamp stamp, boolean isSloppy, String found) {
    call.answeredAt = ++moments;
    call.stamp = stamp;
    call.isSloppy = isSloppy;
    call.found = found;
  }

  /** Its answer is an error that means FAILED. */
  void failed(StampedCall call) {
    call.isFailed = true;
  }

  /** The moment at which a client asks for a page. */
  long nextMoment() {
    return ++moments;
  }

  /** A page has come. A key that it leaves out counts as its newest tombstone so far. */
  void scanned(QuorumScanPage page, int node, long sentAt) {
    pages.add(page);
    TreeMap<String, QuorumScanPage.Item> items = new TreeMap<>();
    for (String key : keys()) {
      if (page.covers(key)) {
        items.put(key, new QuorumScanPage.Item(key, newestTombstone(key), ""));
      }
    }
    page.items().forEach(item -> items.put(item.key(), item));
    long answeredAt = ++moments;
    for (QuorumScanPage.Item item : items.values()) {
      StampedCall.Wish wish = new StampedCall.Wish(StampedCall.Verb.GET, item.key(), "");
      StampedCall read = new StampedCall(wish, node, 0, sentAt);
      read.answeredAt = answeredAt;
      read.stamp = item.stamp();
      read.found = item.value();
      scanned.add(read);
    }
  }

  /**
   * An item of a key-only page. It has no stamp, so it counts as the newest value stored so far.
   */
  QuorumScanPage.Item listed(String key) {
    WriteStamp newest =
        everStored(key).stream()
            .map(StoredWrite::stamp)
            .filter(stamp -> !stamp.isEmpty())
            .max(WriteStamp::compareTo)
            .orElse(new WriteStamp(0, 0));
    return new QuorumScanPage.Item(key, newest, QuorumScanPage.UNREAD);
  }

  private WriteStamp newestTombstone(String key) {
    return everStored(key).stream()
        .map(StoredWrite::stamp)
        .filter(WriteStamp::isEmpty)
        .max(WriteStamp::compareTo)
        .orElse(WriteStamp.absent(0));
  }

  List<QuorumScanPage> pages() {
    return pages;
  }

  List<StampedCall> scanned() {
    return scanned;
  }

  /** A server stores a write, as a copy or as a hint. */
  void stored(StoredWrite write) {
    if (distinct.add(write)) {
      stored.computeIfAbsent(write.key(), key -> new ArrayList<>()).add(write);
    }
  }

  /** A server's disk is destroyed. */
  void lostDisk() {
    losses.add(++moments);
  }

  /** A server has lost its copies and hints to damage, and gets the copies back from others. */
  void refills() {
    refills.add(++moments);
  }

  /** The keys that were asked for. */
  Set<String> keys() {
    return calls.keySet();
  }

  /** How many reads, or else writes, have got a stamp. */
  long answers(boolean ofReads) {
    return calls.values().stream()
        .flatMap(List::stream)
        .filter(call -> call.isAnswered() && call.isRead() == ofReads)
        .count();
  }

  Set<String> storedKeys() {
    return stored.keySet();
  }

  List<StampedCall> calls(String key) {
    return calls.getOrDefault(key, List.of());
  }

  Collection<StoredWrite> everStored(String key) {
    return stored.getOrDefault(key, List.of());
  }

  /** Gives each two calls for one key that were both answered, in the order of their sending. */
  void forEachPair(BiConsumer<StampedCall, StampedCall> judge) {
    for (List<StampedCall> ofKey : calls.values()) {
      List<StampedCall> answered = ofKey.stream().filter(StampedCall::isAnswered).toList();
      for (int later = 1; later < answered.size(); later++) {
        for (int earlier = 0; earlier < later; earlier++) {
          judge.accept(answered.get(earlier), answered.get(later));
        }
      }
    }
  }

  /**
   * Whether what is found for a key is older than a call's write, and no lost disks excuse that.
   *
   * <p>To find nothing stands for a tombstone that is forgotten. So some server must once have
   * stored one that is at least as new as the write, and not newer than the forgotten time.
   */
  boolean misses(WriteStamp found, StampedCall call) {
    boolean isMissed =
        found.isAbsent() ? !mayHide(found.time(), call) : found.isOlderThan(call.stamp);
    boolean isExcused = isMissed && mayBeLost(call);
    hasExcusedLoss |= isExcused;
    return isMissed && !isExcused;
  }

  /** Whether lost disks have excused a missing write. */
  boolean hasExcusedLoss() {
    return hasExcusedLoss;
  }

  private boolean mayHide(long forgotten, StampedCall call) {
    for (StoredWrite write : everStored(call.wish.key())) {
      WriteStamp stamp = write.stamp();
      if (stamp.isEmpty() && stamp.time() <= forgotten && !stamp.isOlderThan(call.stamp)) {
        return true;
      }
    }
    return false;
  }

  /**
   * A write is on W disks, and the result of a read on R. It is lost only with all of them. A
   * refill counts as a loss only for a hint, or beside a destroyed disk.
   */
  boolean mayBeLost(StampedCall call) {
    long lost = losses.stream().filter(moment -> moment > call.sentAt).count();
    if (lost > 0 || call.isSloppy) {
      lost += refills.stream().filter(moment -> moment > call.sentAt).count();
    }
    return lost >= (call.isRead() ? settings.read() : settings.write());
  }
}
