package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.quorum.storage.CopyCount;
import io.apexkv.kernel.quorum.storage.DamagedLeaves;
import io.apexkv.kernel.quorum.storage.LeafDigests;
import io.apexkv.kernel.quorum.storage.LocalLog;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.quorum.storage.Registers;
import io.apexkv.kernel.quorum.storage.Shelf;
import io.apexkv.kernel.quorum.storage.Stamp;
import io.apexkv.kernel.quorum.storage.StoredKey;
import io.apexkv.kernel.store.BucketDigests;
import io.apexkv.kernel.store.KeySpan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Refills the {@link DamagedLeaves} of all keyspaces, once the store has dropped the unreadable
 * keys. The server serves its other keys throughout.
 *
 * <ol>
 *   <li><em>Measure.</em> A scan of each leaf yields the digest of its lost writes.
 *   <li><em>Fence.</em> A new epoch ends the requests that count a lost write as acknowledged. In
 *       that epoch no further tombstone is forgotten, so a stale copy cannot resurrect a key.
 *   <li><em>Refill.</em> {@link AntiEntropy} pulls from {@link QuorumRule#sourcesOfRefill} intact
 *       copies of the leaf, or until the restored writes have the digest of the lost writes.
 *   <li><em>Recount.</em> A background scan corrects the key counts.
 * </ol>
 */
public final class LeafRepair {

  private final int node;
  private final Knobs knobs;
  private final PlacementView copyMap;
  private final LocalLog log;
  private final Registers registers;
  private final Neighbours neighbours;
  private final AntiEntropy antiEntropy;
  private final LeafDigests digests;

  /** The last tombstone of a salvage in the log. */
  private long tombstoneIndex;

  LeafRepair(
      Config config,
      PlacementView copyMap,
      LocalLog log,
      Registers registers,
      Neighbours neighbours,
      AntiEntropy antiEntropy) {
    node = config.node();
    knobs = config.knobs();
    this.copyMap = copyMap;
    this.log = log;
    this.registers = registers;
    this.neighbours = neighbours;
    this.antiEntropy = antiEntropy;
    digests = new LeafDigests(registers);
  }

  public BucketDigests digests() {
    return digests;
  }

  /** A suspended server is away for the others, so they do not take its copies for intact. */
  public void setSuspended(boolean isSuspended) {
    registers.setSuspended(isSuspended);
  }

  /** Whether each partition of this server has a copy on a reachable, undamaged server. */
  public boolean hasIntactPeers() {
    for (long keyspace : registers.keyspaces()) {
      PreferenceLists lists = copyMap.placed().get(keyspace);
      if (lists == null
          ? !copyMap.map().keyspaces().isDropped((int) keyspace)
          : !hasIntactPeers(lists)) {
        return false;
      }
    }
    return true;
  }

  private boolean hasIntactPeers(PreferenceLists lists) {
    long uncovered = lists.held & ~lists.coming;
    for (ServerRow server : lists.servers()) {
      KeyspaceReport report = server.id() == node ? null : neighbours.reportOf(server.id());
      Holding holding = report == null ? null : report.holding(lists.keyspace.id());
      // During a move, an undamaged server may be unfilled because it waits for this server.
      if (holding != null && (holding.steps().isFilled() || lists.keyspace.isMoving())) {
        uncovered &= ~lists.keyspace.partitionsHeldBy(server.id());
      }
    }
    return uncovered == 0 && !lists.isBeyondRefill();
  }

  /** Whether a server that was not declared lost is silent. */
  public boolean isAnyServerAway() {
    for (ServerRow server : copyMap.map().servers()) {
      if (server.state() != ServerRow.State.LOST && neighbours.reportOf(server.id()) == null) {
        return true;
      }
    }
    return false;
  }

  /** Whether any step is left. */
  public boolean isActive() {
    return registers.hasLosses();
  }

  public boolean hasDamagedLeaves() {
    return !damagedKeyspaces().isEmpty();
  }

  public boolean isMeasuring() {
    return !keyspaces(shelf -> shelf.damaged.firstUnmeasured() >= 0).isEmpty();
  }

  /**
   * Does a step of a measurement, a salvage or the recount. No table may be under repair.
   *
   * @return false if there is nothing to scan
   */
  public boolean scan() {
    for (int keyspace : damagedKeyspaces()) {
      int leaf = shelf(keyspace).damaged.firstUnmeasured();
      if (leaf >= 0) {
        scan(
            StoredKey.leaves(keyspace, leaf, leaf + 1),
            0,
            count -> shelf(keyspace).correctLeaf(leaf, count.digest()));
        return true;
      }
      for (int each : shelf(keyspace).damaged.leaves()) {
        if (shelf(keyspace).damaged.suspectUpTo(each) > 0) {
          listSuspects(keyspace, each);
          return true;
        }
      }
    }
    boolean needsRecount = !keyspaces(Shelf::hasStaleCounts).isEmpty();
    if (needsRecount) {
      scan(KeySpan.ALL, 0, this::recounted);
    }
    return needsRecount;
  }

  private void recounted(CopyCount all) {
    registers.correctCounts(all);
    Check.that(keyspaces(Shelf::hasStaleCounts).isEmpty(), "one recount corrects all keyspaces");
  }

  /** Assumes that each suspect value was overwritten by a lost write. */
  private void listSuspects(int keyspace, int leaf) {
    Shelf shelf = shelf(keyspace);
    long suspectTime = shelf.damaged.suspectUpTo(leaf);
    long lostTime = Math.max(suspectTime, shelf.note().horizons().forgotten()) + 1;
    scan(
        StoredKey.leaves(keyspace, leaf, leaf + 1),
        suspectTime,
        count -> {
          count.listedKeys.forEach(key -> shelf.lostWrites.add(key, lostTime));
          shelf.damaged.listedSuspects(leaf, lostTime);
        });
  }

  private void scan(KeySpan span, long listedTime, Consumer<CopyCount> whenComplete) {
    CopyCount count = registers.count(span, listedTime);
    if (count.step(knobs.get(Knob.QUORUM_GC_ITEMS))) {
      registers.endCount();
      whenComplete.accept(count);
    }
  }

  public boolean needsFence() {
    return !keyspaces(shelf -> shelf.damaged.needsFence()).isEmpty();
  }

  /** Takes epochs that were requested after the last measurement. */
  public void fence(KeyspaceTable table) {
    for (Keyspace keyspace : table.rows()) {
      Shelf shelf = registers.shelf(keyspace.id());
      if (shelf != null && shelf.damaged.needsFence()) {
        shelf.damaged.fence(keyspace.epoch());
      }
    }
  }

  /**
   * Ends the repair of the leaves that are refilled or no longer needed. All must be measured.
   *
   * @return whether a pull is pending that may refill further leaves
   */
  public boolean endRefilled() {
    boolean isPulling = false;
    for (int keyspace : damagedKeyspaces()) {
      Set<Integer> leaves = shelf(keyspace).damaged.leaves();
      PreferenceLists lists = fencedLists(keyspace);
      if (copyMap.map().keyspaces().isDropped(keyspace)) {
        leaves.clear();
      } else if (lists != null) {
        leaves.removeIf(leaf -> antiEntropy.isRefilled(lists, leaf));
        if (log.appliedIndex() >= tombstoneIndex) {
          leaves.removeIf(
              leaf -> shelf(keyspace).damaged.isGivenUp(leaf) && hideOlderValues(keyspace, leaf));
        }
        isPulling |= !antiEntropy.hasPulledAll(lists) && !antiEntropy.isFull(lists);
      }
    }
    return isPulling;
  }

  /** Appends a tombstone for each lost write of a leaf. Returns true once all are applied. */
  private boolean hideOlderValues(int keyspace, int leaf) {
    Shelf shelf = shelf(keyspace);
    Map<ByteBuffer, Long> lost = shelf.lostWrites.in(StoredKey.leaves(keyspace, leaf, leaf + 1));
    lost.values()
        .removeIf(time -> time <= shelf.note().horizons().forgotten()); // no copy is that stale
    lost.forEach(
        (key, time) -> {
          ByteBuffer op = ByteBuffer.allocate(RegisterOp.STAMP_BYTES + key.capacity());
          RegisterOp.putKind(op, 0, RegisterOp.Kind.FILL, shelf.note().epoch());
          RegisterOp.putLengths(op, 0, key.capacity(), 0);
          RegisterOp.putStamp(op, 0, time, Stamp.SALVAGED);
          op.put(RegisterOp.key(0), key, 0, key.capacity());
          tombstoneIndex = Math.max(tombstoneIndex, log.append(op, 0));
        });
    return lost.isEmpty() && shelf.damaged.suspectUpTo(leaf) == 0;
  }

  /** The runs of adjacent damaged leaves. Only a stuck repair has lost ranges. */
  public List<CorruptRange> ranges(boolean isStuck) {
    List<CorruptRange> ranges = new ArrayList<>();
    for (int keyspace : damagedKeyspaces()) {
      BitSet leaves = shelf(keyspace).damaged.toBitSet();
      boolean needsOperator = isStuck && hasPulledAll(keyspace);
      for (int from = leaves.nextSetBit(0); from >= 0; ) {
        int to = leaves.nextClearBit(from);
        KeySpan span = StoredKey.leaves(keyspace, from, to);
        boolean isLost = needsOperator && !shelf(keyspace).damaged.isGivenUp(from);
        ranges.add(new CorruptRange(Config.LOCAL_GROUP, span.lower(), span.upper(), isLost, false));
        from = leaves.nextSetBit(to);
      }
    }
    return ranges;
  }

  /** Names a range of the local group for operators. Its keys are in hash order. */
  public static String describe(CorruptRange range) {
    if (range.from().capacity() != StoredKey.PREFIX_BYTES
        || range.to().capacity() != StoredKey.PREFIX_BYTES) {
      return "a range of quorum copies";
    }
    int first = StoredKey.leaf(range.from(), 0);
    int last = StoredKey.leaf(range.to(), 0) - 1;
    return "some keys of quorum keyspace "
        + StoredKey.keyspace(range.from(), 0)
        + (first >= last ? " in hash slot " + first : " in hash slots " + first + " to " + last);
  }

  /** Accepts the loss in the leaves of a range, unless another server may still have more. */
  public void giveUp(KeySpan span) {
    for (int keyspace : damagedKeyspaces()) {
      if (hasPulledAll(keyspace)) {
        DamagedLeaves damaged = shelf(keyspace).damaged;
        for (int leaf : damaged.leaves()) {
          if (span.contains(
              StoredKey.leaves(keyspace, leaf, leaf).lower(), 0, StoredKey.PREFIX_BYTES)) {
            damaged.giveUp(leaf);
          }
        }
      }
    }
  }

  /**
   * Appends an entry without effect. A snapshot that covers it has the repairs that have ended.
   *
   * @return as {@link LocalLog#append}
   */
  public long appendBarrier() {
    keyspaces(shelf -> shelf.damaged.isEmpty()).forEach(id -> shelf(id).lostWrites.clear());
    ByteBuffer op = ByteBuffer.allocate(RegisterOp.STAMP_BYTES + StoredKey.PREFIX_BYTES);
    RegisterOp.putKind(op, 0, RegisterOp.Kind.REMOVE, 0);
    RegisterOp.putLengths(op, 0, StoredKey.PREFIX_BYTES, 0);
    StoredKey.putPrefix(op, RegisterOp.key(0), 0, StoredKey.NOTE, 0); // no keyspace has id 0
    return log.append(op, 0);
  }

  /** Whether no server is away, and all that serve the keyspace have supplied their writes. */
  private boolean hasPulledAll(int keyspace) {
    PreferenceLists lists = fencedLists(keyspace);
    return lists != null && !isAnyServerAway() && antiEntropy.hasPulledAll(lists);
  }

  private @Nullable PreferenceLists fencedLists(int keyspace) {
    PreferenceLists lists = copyMap.placed().get(keyspace);
    return lists == null || registers.served(lists.keyspace) == null ? null : lists;
  }

  private List<Integer> damagedKeyspaces() {
    return keyspaces(shelf -> !shelf.damaged.isEmpty());
  }

  private List<Integer> keyspaces(Predicate<Shelf> test) {
    List<Integer> matching = new ArrayList<>();
    for (long keyspace : registers.keyspaces()) {
      if (test.test(shelf((int) keyspace))) {
        matching.add((int) keyspace);
      }
    }
    return matching;
  }

  private Shelf shelf(int keyspace) {
    return Objects.requireNonNull(registers.shelf(keyspace));
  }
}
