package io.apexkv.kernel.cluster;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.replica.KeyspaceService;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.store.KeySchema;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.lsm.LsmStore;

/** Creates a node's Raft groups, each with an empty storage engine, and drops their replicas. */
public final class GroupFactory {

  private static final int PURPOSE_TABLES = 0x7AB1E;

  private final GroupServices services;
  private final KeyspaceService keyspaces;
  private final long seed;
  private final KernelClock clock;
  private final Slabs slabs;
  private final EngineFactory engines;
  private final LsmStore lsm;
  private final Groups groups;
  private final int maxValueBytes;

  public GroupFactory(
      Limits limits,
      long seed,
      KernelClock clock,
      Slabs slabs,
      EngineFactory engines,
      LsmStore lsm,
      Groups groups,
      GroupServices services,
      KeyspaceService keyspaces) {
    this.seed = seed;
    this.clock = clock;
    this.slabs = slabs;
    this.engines = engines;
    this.lsm = lsm;
    this.groups = groups;
    this.services = services;
    this.keyspaces = keyspaces;
    maxValueBytes = limits.maxValueBytes();
  }

  /** Returns a group, creating it on first use. */
  public Group group(long id) {
    Group group = groups.find(id);
    return group == null ? fill(groups.create(clock.nowNanos(), id)) : group;
  }

  /** Drops this node's replica of a group with all its data, and answers its pending requests. */
  void vacate(Group group) {
    group.drain(clock.nowNanos());
    services.drop(group);
    fill(groups.vacate(clock.nowNanos(), group));
    clock.requestFlush();
  }

  /** Creates a group's engine. The map may be read at any moment, so it always stays in memory. */
  private Group fill(Group group) {
    long id = group.view().group();
    long hashSeed = Streams.draw(seed, PURPOSE_TABLES, id, 0, 0);
    if (id == Config.LOCAL_GROUP) {
      int storedBytes = RegisterOp.ORIGIN_BYTES + maxValueBytes;
      keyspaces.began(
          group,
          rules ->
              engines.createLocal(
                  slabs, storedBytes, hashSeed, memtable -> lsm.engine(id, memtable, rules)));
    } else if (id == ClusterMap.GROUP) {
      services.create(group, engines.createInMemory(id, slabs, maxValueBytes, hashSeed));
    } else {
      services.create(
          group,
          engines.create(
              id,
              slabs,
              maxValueBytes,
              hashSeed,
              memtable -> lsm.engine(id, memtable, KeySchema.OF_PARTITION)));
    }
    return group;
  }
}
