package io.apexkv.sim.oracle;

import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.state.LogEntry;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.wire.Append;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.SnapshotOffer;
import io.apexkv.kernel.wire.VoteAnswer;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Checks that a cluster held below a level neither sends nor stores that level's data, so that an
 * older release could run alongside it and on its disks. A node raises its disk format before it
 * writes an entry or snapshot of a level, so checking the superblock covers those too.
 */
public final class ClusterLevelOracle extends Oracle implements WorldObserver {
  public static final String NAME = "held-level";

  /** The offset of the format version in a superblock copy. */
  private static final int VERSION_AT = 4;

  private final World world;
  private final ByteBuffer version = ByteBuffer.allocate(Short.BYTES);

  /** The highest level that the cluster may have reached so far. */
  private int allowed = FeatureGate.DISK_FORMAT_5.level() - 1;

  public ClusterLevelOracle(World world) {
    super(NAME);
    this.world = world;
  }

  private int allowedLevel() {
    while (allowed < world.plan().level() && !isHeldBelow(allowed + 1)) {
      allowed++;
    }
    return allowed;
  }

  /**
   * One server holds a level. But level 2 takes half of them: it doesn't wait for late founders.
   */
  private boolean isHeldBelow(int level) {
    List<ServerRow> servers = world.newestMap().servers();
    int holding = 0;
    for (ServerRow server : servers) {
      boolean isFounder = server.id() <= world.plan().cluster().founders();
      if (isFounder && server.isAwaitedByUpgrade() && world.node(server.id()).maxLevel() < level) {
        holding++;
      }
    }
    return isFirstWith(FeatureGate.IDENTITY, level) ? 2 * holding >= servers.size() : holding > 0;
  }

  @Override
  public void becameDurable(SimNode node, FileId file, long offset, int length) {
    if (file.kind() == FileId.Kind.PARKED && !FeatureGate.LOG_PARKING.isOpenAt(allowedLevel())) {
      throw violation("node " + node.id() + " parks entries below level 2");
    }
    if (file.kind() == FileId.Kind.SUPERBLOCK
        && !FeatureGate.DISK_FORMAT_7.isOpenAt(allowedLevel())) {
      node.disk().read(file, offset + VERSION_AT, version, 0, Short.BYTES);
      int format = version.getShort(0);
      int level =
          switch (format) {
            case Superblock.VERSION_AT_LEVEL_2 -> FeatureGate.DISK_FORMAT_5.level();
            case Superblock.VERSION_AT_LEVEL_3 -> FeatureGate.DISK_FORMAT_6.level();
            case Superblock.VERSION_AT_LEVEL_4 -> FeatureGate.DISK_FORMAT_7.level();
            default -> 0;
          };
      if (level > allowed) {
        throw violation(
            "node " + node.id() + " writes disk format " + format + " below level " + level);
      }
    }
  }

  @Override
  public void sent(SimNode node, int peer, ByteBuffer frames, int offset, int length) {
    int next = allowedLevel() + 1;
    if (next > Compatibility.PROGRAM_LEVEL) {
      return;
    }
    for (int at = offset; at < offset + length; at += frames.getInt(at)) {
      String content = contentFrom(next, frames, at);
      if (!content.isEmpty()) {
        throw violation(
            "node " + node.id() + " sends " + content + " of level " + next + " below that level");
      }
    }
  }

  /** Describes what a frame has of this level or a higher one; empty if it has nothing. */
  private static String contentFrom(int level, ByteBuffer frames, int at) {
    int body = at + PeerFrame.HEADER_BYTES;
    int bytes = frames.getInt(at) - PeerFrame.HEADER_BYTES;
    int kind = PeerFrame.kind(frames, at);
    if (kind == PeerFrame.APPEND
        && LogEntry.level(frames, body + Append.FIXED_BYTES, Append.count(frames, body)) >= level) {
      return "an entry";
    }
    if (kind == PeerFrame.SNAPSHOT) {
      Configuration its = SnapshotOffer.configuration(frames, body, bytes);
      return its != null && SnapshotOffer.level(frames, body, bytes, its) >= level
          ? "a snapshot"
          : "";
    }
    return switch (kind) {
      case PeerFrame.APPEND ->
          isFirstWith(FeatureGate.REAL_TIME, level)
                  && Append.ageMillis(frames, body) != Append.NO_AGE
              ? "an age"
              : "";
      case PeerFrame.PRE_VOTE_ANSWER, PeerFrame.VOTE_ANSWER ->
          isFirstWith(FeatureGate.REAL_TIME, level) && bytes != VoteAnswer.BYTES ? "a reading" : "";
      case PeerFrame.ASK, PeerFrame.ASK_ANSWER ->
          isFirstWith(FeatureGate.NUMBERED_QUORUM_FRAMES, level) && PeerFrame.term(frames, at) != 0
              ? "a number"
              : "";
      case PeerFrame.RELAY -> FeatureGate.RELAYS.isOpenAt(level - 1) ? "" : "a relay frame";
      default -> "";
    };
  }

  private static boolean isFirstWith(FeatureGate gate, int level) {
    return gate.isOpenAt(level) && !gate.isOpenAt(level - 1);
  }
}
