package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.WriteBackpressure;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * The multi-version store behind keyspaces with history. It applies their log entries, each of
 * which may span several turns of the event loop. Between entries, all state is in the engine.
 */
public final class MvccStore {

  /** The maximum size of a write's results. */
  public static final int MAX_RESULTS_BYTES =
      RevisionAnswer.MARKS_AT + RevisionRequest.MAX_TALLIED_STEPS * Integer.BYTES;

  /** About what the head and the change of a version take, besides two copies of its key. */
  public static final int VERSION_BYTES = 256;

  /** The LSM tombstones that a collected version leaves until a compaction. */
  private static final int GC_TOMBSTONE_BYTES = 104;

  private final Engine engine;
  private final ApplyContext context;
  private final VersionWriter writer;
  private final WriteExecutor write;
  private final MvccMaintenance maintenance;
  private final Prefetcher prefetcher;
  private final KeyCountCache counts;
  private final ResponsePage.Lookups lookups = new ResponsePage.Lookups();
  private final RevisionRequest request = new RevisionRequest();
  private boolean isApplying;
  private boolean isTransaction;
  private long entries;

  // A cached summary of all keyspaces. Transactions do not change it.
  private final KeyspaceMetadata summarized;
  private boolean isSummarized;
  private boolean hasAny;
  private long dueMillis;

  /** The engine is that of group 1, below the wrapper that records changes for watches. */
  public MvccStore(Engine engine, Knobs knobs) {
    this.engine = engine;
    context = new ApplyContext(engine, knobs);
    summarized = new KeyspaceMetadata(engine);
    KeyspaceMetadata metadata = new KeyspaceMetadata(engine);
    LeaseRecord lease = new LeaseRecord(engine, metadata);
    counts = new KeyCountCache(knobs);
    writer = new VersionWriter(context, metadata, counts);
    write = new WriteExecutor(context, metadata, writer, lease);
    maintenance = new MvccMaintenance(context, metadata, writer, lease);
    prefetcher = new Prefetcher(engine, metadata);
  }

  /** Whether any MVCC keyspace exists. */
  public boolean hasAny() {
    summarize();
    return hasAny;
  }

  /** The log time from which an empty entry has work to do, or {@link Items#NEVER}. */
  public long dueMillis() {
    summarize();
    return dueMillis;
  }

  private void summarize() {
    if (!isSummarized) {
      isSummarized = true;
      hasAny = false;
      dueMillis = Items.NEVER;
      for (int last = 0; summarized.loadAfter(last); last = summarized.id) {
        hasAny = true;
        dueMillis = Math.min(dueMillis, summarized.dueMillis());
      }
    }
  }

  /**
   * The disk space needed to delete all keys and collect all versions. It must stay reserved,
   * because a deletion writes a version before anything can be freed.
   */
  public long reservedBytes() {
    long bytes = 0;
    for (int last = 0; summarized.loadAfter(last); last = summarized.id) {
      bytes +=
          summarized.keys * VERSION_BYTES
              + 2 * summarized.keyBytes
              + summarized.versions * GC_TOMBSTONE_BYTES;
    }
    return bytes;
  }

  /**
   * Whether a keyspace has no key, and keeps versions that no compaction can free before its next
   * revision. A compaction keeps the tombstones of its own revision for watches.
   */
  public boolean needsRevisionToShrink(int keyspace) {
    return summarized.load(keyspace)
        && summarized.keys == 0
        && summarized.versions > 0
        && summarized.compactRevision == summarized.revision;
  }

  /** Grows whenever a keyspace may have changed. */
  public long entries() {
    return entries;
  }

  /** The revision of a keyspace; 0 if it is missing. Call it between entries. */
  public long revisionOf(int keyspace) {
    return summarized.load(keyspace) ? summarized.revision : 0;
  }

  /** Creates a reader whose pages have about {@code pageBytes}. */
  public MvccReader newReader(int pageBytes) {
    return new MvccReader(engine, context.knobs, pageBytes, counts, lookups, this::isApplying);
  }

  /** Makes a read-only transaction run at the current revision, however late a reader takes it. */
  public void pinRevision(ByteBuffer payload, int length) {
    request.set(payload, 0, length);
    request
        .clause()
        .setNumber(summarized.admit(request) == RevisionAnswer.OK ? summarized.revision : 0);
  }

  /** Prefetches the items of an upcoming write. Call it in log order. */
  public void addKeys(Ahead ahead, ByteBuffer buffer, int payload, int length) {
    request.set(buffer, payload, length);
    if (request.clause().kind() == RevisionClause.TRANSACT) {
      prefetcher.add(ahead, request, entries);
    }
  }

  /** Sets the limits for the next call that applies an entry. */
  public void resume(int budgetBytes, WriteBackpressure space) {
    context.resume(budgetBytes, space);
  }

  /**
   * Starts or continues a write; true when its {@link #results} are ready.
   *
   * @param version the group's version at this entry
   */
  public boolean write(
      long version, long logTimeMillis, ByteBuffer buffer, int payload, int length) {
    Check.that(request.set(buffer, payload, length), "a write in the log is well formed");
    if (begins(version)) {
      isTransaction = request.clause().kind() == RevisionClause.TRANSACT;
      write.begin(request, version, logTimeMillis);
      if (request.clause().kind() == RevisionClause.DROP) {
        counts.clear();
      }
    }
    return write.resume(request);
  }

  /**
   * Like {@link #write}, for an empty entry. It may be called again after it has returned true.
   *
   * @param isBounded whether it stops expiring leases after {@link Knob#MVCC_EXPIRED_KEYS}
   */
  public boolean tick(long version, long logTimeMillis, boolean endsOutage, boolean isBounded) {
    boolean hasWork = isApplying || (endsOutage ? hasAny() : dueMillis() <= logTimeMillis);
    if (hasWork && begins(version)) {
      maintenance.begin(logTimeMillis, endsOutage, isBounded);
    }
    return !hasWork || maintenance.resume();
  }

  /** Like {@link #write}, for a JUMP: see {@link RevisionBump#begin}. */
  public boolean jump(long version, long logTimeMillis, long sureVersion, boolean dropsImports) {
    boolean hasWork = isApplying || hasAny();
    if (hasWork && begins(version)) {
      maintenance.begin(logTimeMillis, true, false);
      maintenance.jumps(version, sureVersion, dropsImports);
    }
    return !hasWork || maintenance.resume();
  }

  /** Like {@link #write}, for a SALVAGE: see {@link KeyspaceSalvage}. */
  public boolean salvage(
      long version, long logTimeMillis, List<KeySpan> lost, Consumer<ValueRef> onRemoval) {
    if (begins(version)) {
      maintenance.begin(logTimeMillis, /* extendsLeases= */ true, /* limitsKeys= */ true);
      maintenance.salvages(lost);
      context.onSalvageRemoval = onRemoval;
    }
    counts.clear();
    return maintenance.resume();
  }

  private boolean begins(long version) {
    if (isApplying) {
      Check.that(version == writer.entry(), "only the entry that has begun continues", version);
      return false;
    }
    isApplying = true;
    isTransaction = false;
    writer.begin(version);
    return true;
  }

  /** Whether an entry has begun and not ended. No snapshot may begin meanwhile. */
  public boolean isApplying() {
    return isApplying;
  }

  /** The ticket that the entry waits for, or {@link Engine#READY}. */
  public long ticket() {
    return context.ticket();
  }

  /** Its work since {@link #resume}, in bytes of entries that would take as long. */
  public int workBytes() {
    return context.workBytes();
  }

  /** The results of a write, from 0 to the position. */
  public ByteBuffer results() {
    return write.results();
  }

  /** The inline READs of the write that has just been applied, if it has any. */
  public @Nullable TxnReads inlineReads(ByteBuffer buffer, int payload, int length) {
    request.set(buffer, payload, length);
    return write.inlineReads(request);
  }

  /** The entry is applied. */
  public void end() {
    Check.that(writer.changes() == 0, "each change belongs to a revision", writer.changes());
    isApplying = false;
    isSummarized &= isTransaction;
    entries++;
  }

  /** Drops cached state, because the engine's contents are replaced. */
  public void forget() {
    counts.clear();
    isApplying = false;
    isSummarized = false;
  }

  /** Checks the cached summary and counts, and each keyspace's metadata. */
  public void audit() {
    if (isApplying || engine.hasGivenUp()) {
      return;
    }
    if (isSummarized) {
      boolean hadAny = hasAny;
      long cachedMillis = dueMillis;
      isSummarized = false;
      Check.that(hasAny() == hadAny && dueMillis == cachedMillis, "the summary is current");
    }
    counts.audit(engine);
    for (int last = 0; summarized.loadAfter(last); last = summarized.id) {
      if (summarized.state != KeyspaceMetadata.DROPPED) {
        new KeyspaceAudit(engine, summarized).run();
      }
    }
  }
}
