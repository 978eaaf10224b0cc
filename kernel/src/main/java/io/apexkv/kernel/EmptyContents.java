package io.apexkv.kernel;

import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.quorum.RegisterOp;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.service.Service;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.store.Slabs;

/** Gives each new group an empty engine. */
final class EmptyContents {
  private static final int PURPOSE_TABLES = 0x7AB1E;

  private final int maxValueBytes;
  private final long seed;
  private final Slabs slabs;
  private final EngineFactory engines;

  EmptyContents(Config config, long seed, Slabs slabs, EngineFactory engines) {
    maxValueBytes = config.limits().maxValueBytes();
    this.seed = seed;
    this.slabs = slabs;
    this.engines = engines;
  }

  /** The map and the quorum keyspaces are read at any moment, so they are always in memory. */
  Group give(Group group, Service service) {
    long id = group.view().group();
    long hashSeed = Streams.draw(seed, PURPOSE_TABLES, id, 0, 0);
    if (id == Config.LOCAL_GROUP) {
      int storedBytes = RegisterOp.ORIGIN_BYTES + maxValueBytes;
      service.createLocal(group, engines.createInMemory(id, slabs, storedBytes, hashSeed));
    } else if (id == ClusterMap.GROUP) {
      service.create(group, engines.createInMemory(id, slabs, maxValueBytes, hashSeed));
    } else {
      service.create(group, engines.create(id, slabs, maxValueBytes, hashSeed));
    }
    return group;
  }
}
