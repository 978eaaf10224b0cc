package io.apexkv.sim.run;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.SectorListener;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.node.Kernel;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Role;
import io.apexkv.kernel.store.DigestingEngines;
import io.apexkv.kernel.store.DigestingEngines.SnapshotHashes;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LeaseLink;
import io.apexkv.kernel.store.ResidentKeys;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.GroupRepair;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.swim.Opinion;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.sim.disk.LsmImage;
import io.apexkv.sim.oracle.StateDigests;
import io.apexkv.sim.world.AlteredItem;
import io.apexkv.sim.world.AppliedChange;
import io.apexkv.sim.world.Lateness;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.StoredWrite;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.SubjectFactory;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The kernel in a simulated world: the same classes that a real server runs. */
public final class KernelSubject implements Subject {

  /** Makes kernels. */
  public static final SubjectFactory FACTORY = new Factory(null);

  /** Serializable, so that a guided search can pass it to another class loader. */
  private record Factory(@Nullable SnapshotHashes shared) implements SubjectFactory, Serializable {
    @Override
    public SubjectFactory forWorld() {
      return new Factory(new SnapshotHashes());
    }

    @Override
    public byte[] format(Config config, int level) {
      Superblock first =
          config.joined()
              ? Superblock.joined(config.cluster(), config.node(), config.groups())
              : Superblock.formatted(config.cluster(), config.node(), config.groups());
      ByteBuffer file = ByteBuffer.allocate(Superblock.FILE_BYTES);
      for (long sequence = 1; sequence <= 2; sequence++) {
        Superblock copy = first.raisedTo(level).withSequence(sequence);
        copy.encode(file, (int) Superblock.slotOffset(sequence));
      }
      return file.array();
    }

    @Override
    public Subject boot(Config config, int level, long seed, Host host, Lateness lateness) {
      DigestingEngines engines =
          new DigestingEngines(
              new LateEngines(lateness), shared == null ? new SnapshotHashes() : shared);
      ObservedEngines observed = new ObservedEngines(engines);
      return new KernelSubject(new Kernel(config, seed, host, observed, level), engines, observed);
    }
  }

  private final Kernel kernel;
  private final ObservedEngines observed;
  private final DigestingEngines engines;

  private KernelSubject(Kernel kernel, DigestingEngines engines, ObservedEngines observed) {
    this.observed = observed;
    this.kernel = kernel;
    this.engines = engines;
  }

  /** A kernel that somebody else made, with these engines. It tells no changes. */
  public static Subject of(Kernel kernel, DigestingEngines engines) {
    return new KernelSubject(kernel, engines, new ObservedEngines(engines));
  }

  @Override
  public Inputs inputs() {
    return kernel;
  }

  @Override
  public long bootId() {
    return kernel.bootId();
  }

  @Override
  public ReplicaView replica(int group) {
    return new Replica(kernel, kernel.view(group), engines);
  }

  @Override
  public int firstGroup() {
    return 0;
  }

  @Override
  public void observeChanges(Consumer<AppliedChange> listener) {
    observed.observe(listener, group -> kernel.view(group).appliedIndex());
  }

  @Override
  public Contents contents(int group) {
    return new Contents(
        kernel.version(group), engines.digest(group), observed.lastWriteVersion(group));
  }

  @Override
  public long txnRecordDigest(int group) {
    long[] sum = {0};
    ResidentKeys.forEachTxnRecord(
        engines.engine(group), item -> sum[0] += Items.digest(item.buffer(), item.item()));
    return sum[0];
  }

  @Override
  public void observeRemovals(Consumer<StoredWrite> listener) {
    observed.observeRemovals(listener);
  }

  @Override
  public void observeWrites(Consumer<StoredWrite> listener) {
    observed.observeWrites(listener);
  }

  @Override
  public List<StoredWrite> writes(Consumer<LsmImage> tables) {
    return observed.writes(tables);
  }

  @Override
  public @Nullable AlteredItem alterItem(int group, int choice) {
    List<ValueRef> values = lastingValues(group);
    if (values.isEmpty()) {
      return null;
    }
    ValueRef item = values.get(choice % values.size());
    ByteBuffer key = ByteBuffer.allocate(item.keyLength());
    key.put(0, item.buffer(), item.keyOffset(), item.keyLength());
    long rightHash = hash(item);
    int last = item.offset() + item.length() - 1;
    item.buffer().put(last, (byte) (item.buffer().get(last) ^ 1));
    return new AlteredItem(group, key, rightHash, 31 * (hash(item) - rightHash));
  }

  private List<ValueRef> lastingValues(int group) {
    List<ValueRef> values = new ArrayList<>();
    Engine engine = engines.engine(group);
    ValueRef item = new ValueRef();
    boolean hasMore = engine.memtable().lastBefore(ByteBuffer.allocate(0), 0, 0, item);
    for (; hasMore; hasMore = engine.memtable().step(true, item)) {
      if (!item.isTombstone()
          && item.length() > 0
          && item.expiresAtMillis() == Items.NEVER
          && item.lease() == Items.NO_LEASE
          && !HiddenKeys.isHidden(item.buffer(), item.keyOffset(), item.keyLength())
          && !RevisionKeys.isReserved(item.buffer(), item.keyOffset(), item.keyLength())) {
        values.add(new ValueRef());
        values.getLast().set(item);
      }
    }
    return values;
  }

  @Override
  public boolean hasRight(AlteredItem altered) {
    ValueRef item = new ValueRef();
    ByteBuffer key = altered.key();
    return !kernel.view(altered.group()).isLoading()
        && ResidentKeys.seek(engines.engine(altered.group()), key, key.capacity(), item)
        && hash(item) == altered.originalHash();
  }

  @Override
  public long residentItems() {
    return engines.residentItems();
  }

  @Override
  public long visitedKeys() {
    return observed.visitedKeys();
  }

  @Override
  public long historyItems() {
    if (kernel.view(RevisionKeys.GROUP).isLoading()) {
      return 0;
    }
    Engine engine = engines.engine(RevisionKeys.GROUP);
    ValueRef item = new ValueRef();
    long count = 0;
    boolean hasMore =
        ResidentKeys.seek(engine, RevisionKeys.prefix(), RevisionKeys.PREFIX_BYTES, item);
    for (; hasMore; hasMore = ResidentKeys.step(engine, false, item)) {
      boolean isReserved =
          RevisionKeys.isReserved(item.buffer(), item.keyOffset(), item.keyLength());
      count += isReserved && !item.isTombstone() ? 1 : 0;
    }
    return count;
  }

  @Override
  public int txnRecords(int group) {
    int[] count = {0};
    if (!kernel.view(group).isLoading()) {
      ResidentKeys.forEachTxnRecord(engines.engine(group), _ -> count[0]++);
    }
    return count[0];
  }

  @Override
  public boolean hasProxy(int group) {
    return !kernel.view(group).isLoading()
        && LeaseLink.seekProxy(engines.engine(group), Long.MIN_VALUE, new ValueRef());
  }

  private static long hash(ValueRef item) {
    return Items.digest(item.buffer(), item.keyOffset() - Items.HEADER_BYTES);
  }

  @Override
  public List<RepairTracker.Open> openDamage() {
    return kernel.repairs().open();
  }

  @Override
  public List<Opinion> opinions() {
    return kernel.opinions();
  }

  @Override
  public ClusterMap map() {
    return kernel.map();
  }

  @Override
  public long mapVersion() {
    return kernel.mapVersion();
  }

  @Override
  public void onSectorsAccepted(SectorListener listener) {
    kernel.onSectorsAccepted(listener);
  }

  @Override
  public List<GroupRepair> tableRepairs() {
    return kernel.tableRepairs();
  }

  @Override
  public List<CorruptRange> damagedCopies() {
    return kernel.damagedCopies();
  }

  @Override
  public boolean isReplayingCopies() {
    return kernel.isReplayingCopies();
  }

  @Override
  public List<FileId> neededTables() {
    return kernel.neededTables();
  }

  @Override
  public long writableBytes() {
    return kernel.writableBytes();
  }

  @Override
  public boolean lacksFetchSpace() {
    return kernel.lacksFetchSpace();
  }

  @Override
  public long logBytes() {
    return kernel.logBytes();
  }

  /** A group as oracles see it. */
  private record Replica(Kernel kernel, GroupView view, DigestingEngines engines)
      implements ReplicaView {

    @Override
    public int group() {
      return (int) view.group();
    }

    @Override
    public long replica() {
      return view.replica();
    }

    @Override
    public Configuration configuration() {
      return view.configuration();
    }

    @Override
    public boolean leads() {
      return view.role() == Role.LEADER;
    }

    @Override
    public long leaseEndNanos() {
      return view.leaseEndNanos();
    }

    @Override
    public long term() {
      return view.term();
    }

    @Override
    public long votedFor() {
      return view.votedFor();
    }

    @Override
    public long commitIndex() {
      return view.commitIndex();
    }

    @Override
    public long appliedIndex() {
      return view.appliedIndex();
    }

    @Override
    public boolean isLoading() {
      return view.isLoading();
    }

    @Override
    public boolean isStateLost() {
      return view.isStateLost();
    }

    @Override
    public long lastIndex() {
      return view.lastIndex();
    }

    @Override
    public long termAt(long index) {
      return view.termAt(index);
    }

    @Override
    public long entryChecksum(long index) {
      return view.entryChecksum(index);
    }

    @Override
    public boolean isInDoubt() {
      return view.isInDoubt();
    }

    @Override
    public boolean blocksRenewals() {
      return kernel.blocksRenewals(view.group());
    }

    @Override
    public boolean isInsideEntry() {
      return kernel.isInsideEntry(view.group());
    }

    @Override
    public boolean isResettingTtls() {
      return kernel.isResettingTtls(view.group());
    }

    @Override
    public boolean accountsForChange(long version) {
      return kernel.accountsForChange(view.group(), version);
    }

    @Override
    public int sessions() {
      return kernel.sessions(view.group());
    }

    @Override
    public long stateDigest() {
      if (view.group() == ClusterMap.GROUP) {
        return StateDigests.ofMap(Math.max(kernel.mapVersion(), kernel.users().version()));
      }
      long contents = 31 * engines.digest(view.group()) + kernel.sessionDigest(view.group());
      return StateDigests.of(
          contents, appliedIndex() == 0 ? 0 : kernel.logTimeMillis(view.group()));
    }
  }
}
