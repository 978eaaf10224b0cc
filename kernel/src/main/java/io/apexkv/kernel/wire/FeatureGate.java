package io.apexkv.kernel.wire;

/**
 * The features that need a level above {@link ClusterLevel#OLDEST}. Code asks for a feature by
 * name; only this table and the codecs compare level numbers. A gate goes one release after it
 * came, because a rolling upgrade starts from the previous release.
 *
 * <p>This program has no level beyond that release's, and so no gate.
 */
public enum FeatureGate {
  ;

  /** Whose level opens a gate on a node. The superblock follows the map, so tools ask the map. */
  public enum Source {
    /** The cluster map that the node has applied: all servers understand the feature. */
    MAP,
    /** The node's superblock, which has the level at boot, before the map is read. */
    SUPERBLOCK,
    /** The superblock once it is synced: older programs refuse the directory from then on. */
    DURABLE_SUPERBLOCK
  }

  private final int level;
  private final Source source;

  @SuppressWarnings("UnusedMethod") // between a release and the first feature of the next level
  FeatureGate(int level, Source source) {
    this.level = level;
    this.source = source;
  }

  /** Whether a cluster, directory or program at this level has the feature. */
  public boolean isOpenAt(int reached) {
    return reached >= level;
  }

  public Source source() {
    return source;
  }
}
