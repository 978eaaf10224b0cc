package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/** A log on a model disk, with a model of what it must hold: one life of a node. */
public final class WalNode implements WalListener {

  public static final ClusterId CLUSTER = ClusterId.parse("a9ec0000000000000000000000000001");
  static final int SEGMENT_BYTES = 256 << 10;

  /** Enough for all lives of a node: a dead one gives nothing back. */
  private static final int MANY_CHUNKS = 10_000;

  final ModelDisk disk;
  public final Disk queue = new Disk();
  public final RepairTracker repairs = RepairTracker.detached();
  public final Wal wal;
  final Config config;

  final ModelSnapshots snapshots;

  /** What recovery showed. */
  final ModelLog recovered;

  /** What is durable, and what will be once the batch under way is. */
  ModelLog durable;

  ModelLog staged;
  int batchesDurable;

  /** Cleared by tests that only count. */
  boolean isModelled = true;

  /** The batches that recovery has turned into holes. */
  final List<Place> holes = new ArrayList<>();

  record Place(FileId file, long offset) {}

  long bootCounter;
  boolean torn;
  public @Nullable HaltReason haltReason;
  public String haltMessage = "";

  public WalNode(ModelDisk disk, Config config) {
    this(disk, config, new ModelSnapshots(config.groups()));
  }

  WalNode(ModelDisk disk, Config config, ModelSnapshots snapshots) {
    this.disk = disk;
    disk.segmentBytes = config.limits().walSegmentBytes();
    this.config = config;
    this.snapshots = snapshots;
    this.recovered = new ModelLog(config.groups());
    this.durable = recovered;
    this.staged = recovered;
    this.wal = new Wal(config, queue, this, repairs, this::halted);
  }

  static Config config(int groups) {
    return config(CLUSTER, 1, groups, SEGMENT_BYTES, List.of(1, 2, 3));
  }

  public static Config config(
      ClusterId cluster, int node, int groups, int segmentBytes, List<Integer> members) {
    Limits limits =
        Configs.SMALL
            .but()
            .maxValueBytes(1024)
            .walSegmentBytes(segmentBytes)
            .logBudgetBytes(256L * segmentBytes)
            .appendWindowBytes(1 << 16)
            .pendingBytes(1 << 16)
            .connectionBytes(1 << 16)
            .sessionWindow(8)
            .sessions(8)
            .sessionMillis(8)
            .build();
    List<Member> all = members.stream().map(id -> new Member(id, "host:" + id)).toList();
    HeapMemory memory = new HeapMemory(MANY_CHUNKS);
    return new Config(
        cluster,
        node,
        all,
        groups,
        Timing.DEFAULT,
        limits,
        memory,
        DurabilityMode.DURABLE,
        "model");
  }

  /** A node whose log forgets what snapshots cover, but for so many bytes. */
  static Config trimming(int groups, int segmentBytes, long keptBytes) {
    Config all = config(CLUSTER, 1, groups, segmentBytes, List.of(1, 2, 3));
    Limits limits =
        all.limits()
            .but()
            .logBudgetBytes(Math.max(1 << 24, 64L * segmentBytes))
            .keptLogBytes(keptBytes)
            .build();
    return new Config(
        CLUSTER,
        1,
        all.members(),
        groups,
        all.timing(),
        limits,
        all.memory(),
        DurabilityMode.DURABLE,
        "model");
  }

  /** A node whose window holds several marks, as that of a real node does. */
  static Config withWideWindow(int groups) {
    return config(groups).with(new HeapMemory(SEGMENT_BYTES, 100));
  }

  /** A freshly formatted directory. */
  public static ModelDisk formatted(Config config) {
    ModelDisk disk = new ModelDisk();
    disk.files.put(Superblock.FILE, Configs.superblock(config));
    return disk;
  }

  /** Reads a whole log from outside, with the records that it has. */
  static LogCheck check(ModelDisk disk, LogVisitor visitor) {
    byte[] superblock = disk.bytes(Superblock.FILE).clone();
    Superblock newest =
        Objects.requireNonNull(
            SuperblockFile.read(ByteBuffer.wrap(superblock)).newest(), "an intact superblock");
    LogCheck check = new LogCheck(newest, disk.image(), visitor);
    check.run();
    return check;
  }

  /** Boots on a disk and completes everything in order until recovery has ended. */
  public static WalNode boot(ModelDisk disk, Config config) {
    return boot(disk, config, new ModelSnapshots(config.groups()));
  }

  static WalNode boot(ModelDisk disk, Config config, ModelSnapshots snapshots) {
    WalNode node = new WalNode(disk, config, snapshots);
    node.recover();
    node.settle();
    return node;
  }

  public void recover() {
    wal.recover(new Sink());
  }

  /** Lets the disk finish everything. */
  public void settle() {
    queue.emit(disk);
    while (!disk.pending.isEmpty() && haltReason == null) {
      disk.complete(0, queue);
      queue.emit(disk);
    }
  }

  /** Commits entries of group 1, a batch each, until the log has so many bytes. */
  void fill(long term, int payloadBytes, long untilBytes) {
    while (wal.usedBytes() < untilBytes) {
      append(1, term, payloadBytes);
      commit();
    }
  }

  public boolean isServing() {
    return bootCounter != 0 && haltReason == null;
  }

  /** Encodes and stages entries, and puts them into the model; returns how many fitted. */
  int append(long group, long term, int... payloadBytes) {
    List<byte[]> entries = new ArrayList<>();
    ModelLog.Group model = staged.group(group);
    long first = model.lastIndex() + 1;
    for (int bytes : payloadBytes) {
      entries.add(entry(term, group, first + entries.size(), bytes));
    }
    int length = entries.stream().mapToInt(entry -> entry.length).sum();
    ByteBuffer buffer = ByteBuffer.allocate(length + 10);
    int at = 10;
    for (byte[] entry : entries) {
      buffer.put(at, entry);
      at += entry.length;
    }
    int taken = wal.entries(group, first, entries.size(), buffer, 10, length);
    for (byte[] entry : entries.subList(0, taken)) {
      model.entries.add(new ModelLog.Entry(term, ModelLog.hex(entry)));
    }
    return taken;
  }

  boolean truncate(long group, long fromIndex) {
    long termBefore = staged.group(group).termBefore(fromIndex);
    boolean fits = wal.truncate(group, fromIndex);
    if (fits) {
      staged.truncate(group, fromIndex, termBefore);
    }
    return fits;
  }

  /** What the log has of a group is void, and it begins behind this entry. */
  boolean start(long group, long index, long term) {
    boolean fits = wal.start(group, index, term);
    if (fits) {
      staged.start(group, index + 1, term);
    }
    return fits;
  }

  boolean hardState(long group, long term, long votedFor) {
    boolean fits = wal.hardState(group, term, votedFor);
    if (fits) {
      staged.hardState(group, term, votedFor);
    }
    return fits;
  }

  /** Submits and waits until the batch is durable. */
  void commit() {
    wal.submit();
    settle();
  }

  /** An entry whose payload tells which it is. */
  static byte[] entry(long term, long group, long index, int payloadBytes) {
    ByteBuffer entry = ByteBuffer.allocate(24 + payloadBytes);
    entry.putInt(0, payloadBytes).put(4, (byte) 1).putLong(8, term).putLong(16, 7 * index);
    byte[] payload = new byte[payloadBytes];
    new Random(31 * (31 * group + term) + index).nextBytes(payload);
    entry.put(24, payload);
    return entry.array();
  }

  @Override
  public void forgotten(long group, long index, long term) {
    durable.forget(group, index, term);
    if (staged != durable) {
      staged.forget(group, index, term);
    }
  }

  @Override
  public void batchDurable() {
    batchesDurable++;
    if (isModelled) {
      durable = staged.copy();
    }
  }

  public static FileId segment(long id) {
    return new FileId(FileId.Kind.WAL, id);
  }

  /** Recovery's sink: into a model, with what only a sink hears. */
  private final class Sink implements RecoverySink {
    @Override
    public void files(ByteBuffer rows, int length, Runnable then) {
      then.run();
    }

    @Override
    public long coveredIndex(long group) {
      return group == Config.LOCAL_GROUP ? 0 : snapshots.index((int) group);
    }

    @Override
    public void hardState(long group, long term, long votedFor) {
      recovered.hardState(group, term, votedFor);
    }

    @Override
    public void start(long group, long firstIndex, long termBefore) {
      recovered.start(group, firstIndex, termBefore);
    }

    @Override
    public void truncate(long group, long fromIndex) {
      recovered.truncate(group, fromIndex, recovered.group(group).termBefore(fromIndex));
    }

    @Override
    public void entries(
        long group, long first, int count, ByteBuffer buffer, int offset, int length) {
      recovered.entries(group, first, count, buffer, offset, length);
    }

    @Override
    public void parked(long group, ParkedFileIndex run) {
      ParkedHeader header = run.header();
      ByteBuffer sectors = ByteBuffer.wrap(disk.bytes(header.file())).position(4096).slice();
      ByteBuffer payload = ByteBuffer.allocate(header.bytes());
      Sectors.gather(sectors, header.bytes(), payload, 0);
      List<ModelLog.Entry> all = ModelLog.decode(header.count(), payload, 0, header.bytes());
      ModelLog.Group log = recovered.group(group);
      log.entries.addAll(0, all.subList(0, (int) (run.lastIndex() - run.firstIndex() + 1)));
      log.before = run.firstIndex() - 1;
      log.termBefore = header.termBefore();
    }

    @Override
    public void batchLost(FileId file, long offset) {
      holes.add(new Place(file, offset));
    }

    @Override
    public void tornTailCut(long file, long offset) {
      torn = true;
    }

    @Override
    public void recovered(long counter, long entries) {
      bootCounter = counter;
      durable = recovered.copy();
      staged = recovered.copy();
      long there = recovered.groups.stream().mapToLong(group -> group.entries.size()).sum();
      if (there != entries || !recovered.groups.stream().allMatch(group -> group.hasHead)) {
        throw new AssertionError("recovery tells what it showed");
      }
    }
  }

  private void halted(HaltReason reason, String message) {
    if (haltReason == null) {
      haltReason = reason;
      haltMessage = message;
    }
  }
}
