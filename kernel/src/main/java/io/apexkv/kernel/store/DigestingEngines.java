package io.apexkv.kernel.store;

import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.LongMap;
import java.util.function.Function;

/** The engines of one kernel, each behind a {@link DigestingEngine}. */
public final class DigestingEngines implements EngineFactory {

  /** The hashes of the large items in snapshots. All boots of a cluster's nodes share them. */
  public static final class SnapshotHashes {
    private final LongMap<long[]> byDigest = new LongMap<>();
  }

  private final EngineFactory factory;
  private final SnapshotHashes snapshots;

  /** By group. */
  private final LongMap<DigestingEngine> engines = new LongMap<>();

  /** Stands before the engines of this factory. */
  public DigestingEngines(EngineFactory factory) {
    this(factory, new SnapshotHashes());
  }

  /** For a kernel that loads the snapshots of earlier boots or of peers. */
  public DigestingEngines(EngineFactory factory, SnapshotHashes snapshots) {
    this.factory = factory;
    this.snapshots = snapshots;
  }

  @Override
  public Engine create(long group, Slabs slabs, int maxValueBytes, long hashSeed) {
    return digesting(group, factory.create(group, slabs, maxValueBytes, hashSeed));
  }

  @Override
  public Engine create(
      long group,
      Slabs slabs,
      int maxValueBytes,
      long hashSeed,
      Function<MemoryEngine, Engine> lsm) {
    return digesting(group, factory.create(group, slabs, maxValueBytes, hashSeed, lsm));
  }

  private Engine digesting(long group, Engine contents) {
    DigestingEngine engine = new DigestingEngine(contents, snapshots.byDigest);
    engines.put(group, engine);
    return engine;
  }

  @Override
  public void time(long nowNanos) {
    factory.time(nowNanos);
  }

  @Override
  public long nextDeadlineNanos() {
    return factory.nextDeadlineNanos();
  }

  /** The digest of a group's keys and values. */
  public long digest(long group) {
    return engine(group).digest();
  }

  /** The items in the memtables of all groups. */
  public long residentItems() {
    long items = 0;
    for (int i = engines.first(); i >= 0; i = engines.next(i)) {
      items += engines.valueAt(i).memtable().size();
    }
    return items;
  }

  /** The engine that was made last for a group. */
  public DigestingEngine engine(long group) {
    DigestingEngine engine = engines.get(group);
    if (engine == null) {
      throw new InvariantViolation("group " + group + " has an engine");
    }
    return engine;
  }
}
