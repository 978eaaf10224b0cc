package io.apexkv.kernel.revision;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.SnapshotRoom;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;

/**
 * What entries do to the keyspaces with history. An entry begins, goes on for as many flushes as it
 * needs, and ends. Between entries, all state is in the engine.
 */
public final class Revisions {

  /** Of any write. */
  public static final int MOST_RESULTS_BYTES =
      RevisionAnswer.MARKS_AT + RevisionRequest.MOST_STEPS * Integer.BYTES;

  /** About what the head and the change of a version take, besides two copies of its key. */
  public static final int VERSION_BYTES = 256;

  /** Of the tombstones that hide a freed change and its value in tables, until a merge. */
  private static final int FREED_BYTES = 104;

  private final Engine engine;
  private final Workbench bench;
  private final KeyWriter writer;
  private final WriteRun write;
  private final Upkeep upkeep;
  private final Foresight foresight;
  private final RevisionRequest request = new RevisionRequest();
  private boolean isUnderWay;
  private boolean isTransaction;
  private long entries;

  // What follows from all ledgers. A transaction does not change it.
  private final Ledger surveyed;
  private boolean isSurveyed;
  private boolean hasAny;
  private long dueMillis;

  /** On the contents of group 1, below what records its changes for watches. */
  public Revisions(Engine engine, Knobs knobs) {
    this.engine = engine;
    bench = new Workbench(engine, knobs);
    surveyed = new Ledger(engine);
    Ledger ledger = new Ledger(engine);
    StoredLease lease = new StoredLease(engine, ledger);
    writer = new KeyWriter(bench, ledger);
    write = new WriteRun(bench, ledger, writer, lease);
    upkeep = new Upkeep(bench, ledger, writer, lease);
    foresight = new Foresight(engine, ledger);
  }

  /** Whether the engine has any of their items. */
  public boolean hasAny() {
    survey();
    return hasAny;
  }

  /** The log time from which an empty entry has work to do, or {@link Items#NEVER}. */
  public long dueMillis() {
    survey();
    return dueMillis;
  }

  private void survey() {
    if (!isSurveyed) {
      isSurveyed = true;
      hasAny = false;
      dueMillis = Items.NEVER;
      for (int last = 0; surveyed.loadAfter(last); last = surveyed.id) {
        hasAny = true;
        dueMillis = Math.min(dueMillis, surveyed.dueMillis());
      }
    }
  }

  /**
   * What it would add to delete all keys and free all versions. The disk has to keep that room,
   * because a deletion is a version too, and nothing can be freed before it is stored.
   */
  public long promisedBytes() {
    long bytes = 0;
    for (int last = 0; surveyed.loadAfter(last); last = surveyed.id) {
      bytes +=
          surveyed.keys * VERSION_BYTES + 2 * surveyed.keyBytes + surveyed.versions * FREED_BYTES;
    }
    return bytes;
  }

  /** Grows whenever a keyspace may have changed. */
  public long entries() {
    return entries;
  }

  /** Answers reads, with pages of about so many bytes. */
  public RevisionReader newReader(int pageBytes) {
    return new RevisionReader(engine, bench.knobs, pageBytes, () -> isUnderWay && !isTransaction);
  }

  /** Names the items that a later write will need. Writes are shown in the order of the log. */
  public void addKeys(Ahead ahead, ByteBuffer buffer, int payload, int length) {
    request.set(buffer, payload, length);
    if (request.clause().kind() == RevisionClause.TRANSACT) {
      foresight.add(ahead, request, entries);
    }
  }

  /** Sets the bounds of what an entry does next. */
  public void resume(int budgetBytes, SnapshotRoom room) {
    bench.resume(budgetBytes, room);
  }

  /**
   * Begins or goes on with a write; true when it has its {@link #results}.
   *
   * @param version the group's at this entry
   */
  public boolean write(
      long version, long logTimeMillis, ByteBuffer buffer, int payload, int length) {
    Check.that(request.set(buffer, payload, length), "a write in the log is well formed");
    if (begins(version)) {
      isTransaction = request.clause().kind() == RevisionClause.TRANSACT;
      write.begin(request, version, logTimeMillis);
    }
    return write.goOn(request);
  }

  /** The same for an empty entry. It may be called again after it has said true. */
  public boolean tick(long version, long logTimeMillis, boolean endsOutage) {
    boolean hasWork = isUnderWay || (endsOutage ? hasAny() : dueMillis() <= logTimeMillis);
    if (hasWork && begins(version)) {
      upkeep.begin(logTimeMillis, endsOutage);
    }
    return !hasWork || upkeep.goOn();
  }

  /** The same for a JUMP: see {@link RevisionJump#begin}. */
  public boolean jump(long version, long logTimeMillis, long sureVersion) {
    boolean hasWork = isUnderWay || hasAny();
    if (hasWork && begins(version)) {
      upkeep.begin(logTimeMillis, true);
      upkeep.jumps(version, sureVersion);
    }
    return !hasWork || upkeep.goOn();
  }

  private boolean begins(long version) {
    if (isUnderWay) {
      return false;
    }
    isUnderWay = true;
    isTransaction = false;
    writer.begin(version);
    return true;
  }

  /** Whether an entry has begun and not ended. No snapshot may begin meanwhile. */
  public boolean isUnderWay() {
    return isUnderWay;
  }

  /** What it waits for, or {@link Engine#READY}. */
  public long ticket() {
    return bench.ticket();
  }

  /** Its work since {@link #resume}, in bytes of entries that would take as long. */
  public int workBytes() {
    return bench.workBytes();
  }

  /** Of a write, from 0 to the position. */
  public ByteBuffer results() {
    return write.results();
  }

  /** The entry is applied. */
  public void end() {
    isUnderWay = false;
    isSurveyed &= isTransaction;
    entries++;
  }

  /** The engine gets or has got other contents. */
  public void forget() {
    isUnderWay = false;
    isSurveyed = false;
  }
}
