package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.quorum.storage.KeyCursor;
import io.apexkv.kernel.quorum.storage.LocalLog;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.quorum.storage.Registers;
import io.apexkv.kernel.quorum.storage.Shelf;
import io.apexkv.kernel.quorum.storage.StoredKey;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/**
 * Delivers this server's hints. A hint goes to the copies like the write that it was, with its old
 * stamp. It is removed when W of them have it; then it is as safe as any acknowledged write.
 *
 * <p>A <i>round</i> goes once through the hints of one keyspace, and leaves out the partitions
 * whose copies are away.
 */
final class Handoff implements CallListener {

  private final Knobs knobs;
  private final TraceQueue traces;
  private final PlacementView copyMap;
  private final LocalLog log;
  private final Registers registers;
  private final ByteBuffer scratch;
  private final Coordinator coordinator;
  private final KeyCursor cursor = new KeyCursor();
  private final ValueRef item = new ValueRef();

  /** The keyspace of the present round, or of the last one. */
  private int keyspace;

  /** The partitions that the round has not finished. */
  private long partitions;

  private int underWay;
  private long underWayBytes;
  private long delivered;

  /** The last removal of a hint in the log. */
  private long lastIndex;

  Handoff(
      TraceQueue traces,
      PlacementView copyMap,
      LocalLog log,
      Registers registers,
      ByteBuffer scratch,
      Coordinator coordinator,
      Knobs knobs) {
    this.knobs = knobs;
    this.traces = traces;
    this.copyMap = copyMap;
    this.log = log;
    this.registers = registers;
    this.scratch = scratch;
    this.coordinator = coordinator;
  }

  /** Begins a round in the next keyspace that has something to deliver, if the last one is over. */
  void tick() {
    if (partitions != 0 || underWay > 0 || log.appliedIndex() < lastIndex) {
      return;
    }
    if (delivered > 0) {
      traces.add(Trace.HINTS_DELIVERED, 0, keyspace, delivered);
      delivered = 0;
    }
    int last = keyspace;
    for (long id : copyMap.placed().keysAscending()) {
      long deliverable = deliverable((int) id);
      if (deliverable != 0 && (partitions == 0 || (keyspace <= last && id > last))) {
        keyspace = (int) id;
        partitions = deliverable;
      }
    }
    beginPartition();
  }

  /** The partitions of a keyspace that have hints, and W copies within reach. */
  private long deliverable(int id) {
    PreferenceLists lists = copyMap.placed().get(id);
    Shelf shelf = lists == null ? null : registers.served(lists.keyspace);
    if (lists == null || shelf == null || shelf.hints() == 0) {
      return 0;
    }
    long deliverable = 0;
    for (int partition = 0; partition < Keyspace.PARTITIONS; partition++) {
      int needed = lists.keyspace.settings().write();
      deliverable |= lists.isMet(partition, lists.reachable, 0, needed) ? 1L << partition : 0;
    }
    return deliverable & shelf.hintedPartitions();
  }

  private void beginPartition() {
    int partition = Long.numberOfTrailingZeros(partitions);
    cursor.moveTo(keyspace, StoredKey.HINT, partition * StoredKey.LEAVES_OF_PARTITION);
  }

  /** Begins as many deliveries as the window takes; returns whether there were any. */
  boolean flush() {
    int before = underWay;
    while (partitions != 0
        && knobs.allows(Knob.INFLIGHT_HINTS, underWay)
        && knobs.allows(Knob.INFLIGHT_HINT_BYTES, underWayBytes)) {
      if (!findHint()) {
        partitions &= partitions - 1;
        beginPartition();
        continue;
      }
      int bytes = RegisterOp.putItem(scratch, 0, RegisterOp.Kind.DELIVERY, 0, item, true);
      if (!coordinator.begin(this, bytes, 0)) {
        break;
      }
      cursor.moveBehind(item);
      underWay++;
      underWayBytes += bytes;
    }
    return underWay > before;
  }

  private boolean findHint() {
    return cursor.first(registers.engine(), item)
        && KeyCursor.isIn(item, keyspace, StoredKey.HINT)
        && StoredKey.partition(item.buffer(), item.keyOffset())
            == Long.numberOfTrailingZeros(partitions);
  }

  @Override
  public void succeeded(int bytes, ByteBuffer op, boolean isSloppy) {
    ended(bytes);
    RegisterOp.putKind(op, 0, RegisterOp.Kind.REMOVE, registers.note(keyspace).epoch());
    StoredKey.putArea(op, RegisterOp.key(0), StoredKey.HINT);
    long index = log.append(op, 0);
    lastIndex = Math.max(lastIndex, index);
    delivered += index == LocalLog.NO_ROOM ? 0 : 1;
  }

  /** Partitions whose copies have gone away wait for a later round. */
  @Override
  public void failed(int bytes, String error) {
    ended(bytes);
    long present = Long.lowestOneBit(partitions);
    partitions &= deliverable(keyspace);
    if ((partitions & present) == 0) {
      beginPartition();
    }
  }

  private void ended(int bytes) {
    underWay--;
    underWayBytes -= bytes;
    Check.that(underWay >= 0, "a hint's delivery ends once", underWay);
    Check.that(underWay > 0 || underWayBytes == 0, "only hints in flight fill the window");
  }
}
