package io.apexkv.sim.oracle;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.state.LogEntry;
import io.apexkv.kernel.store.wal.Superblock;
import io.apexkv.kernel.wire.Append;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.SnapshotOffer;
import io.apexkv.kernel.wire.VoteAnswer;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Checks that a cluster held below format level 2 neither sends nor stores level 2 data, so that an
 * older release could run alongside it and on its disks. A node raises its disk format before it
 * writes a level 2 entry or snapshot, so checking the superblock covers those too.
 */
public final class ClusterLevelOracle extends Oracle implements WorldObserver {
  public static final String NAME = "held-level";

  /** The offset of the format version in a superblock copy. */
  private static final int VERSION_AT = 4;

  private final World world;
  private final ByteBuffer version = ByteBuffer.allocate(Short.BYTES);
  private boolean mayRise;

  public ClusterLevelOracle(World world) {
    super(NAME);
    this.world = world;
  }

  /**
   * In an upgrade, half of the servers must hold the level: leaders don't wait for late founders.
   */
  private boolean isHeld() {
    if (!mayRise && world.plan().level() >= ClusterLevel.TWO) {
      List<ServerRow> servers = world.newestMap().servers();
      int holding = 0;
      for (ServerRow server : servers) {
        boolean isFounder = server.id() <= world.plan().cluster().founders();
        if (isFounder && server.isAwaitedByUpgrade() && world.node(server.id()).holdsLevel()) {
          holding++;
        }
      }
      mayRise = 2 * holding < servers.size();
    }
    return !mayRise;
  }

  @Override
  public void becameDurable(SimNode node, FileId file, long offset, int length) {
    if (file.kind() == FileId.Kind.PARKED && isHeld()) {
      throw violation("node " + node.id() + " parks entries below level 2");
    }
    if (file.kind() == FileId.Kind.SUPERBLOCK && isHeld()) {
      node.disk().read(file, offset + VERSION_AT, version, 0, Short.BYTES);
      if (version.getShort(0) >= Superblock.VERSION_AT_LEVEL_2) {
        throw violation(
            "node " + node.id() + " writes disk format " + version.getShort(0) + " below level 2");
      }
    }
  }

  @Override
  public void sent(SimNode node, int peer, ByteBuffer frames, int offset, int length) {
    if (!isHeld()) {
      return;
    }
    for (int at = offset; at < offset + length; at += frames.getInt(at)) {
      String level2Content = partOfLevel2(frames, at);
      if (!level2Content.isEmpty()) {
        throw violation(
            "node " + node.id() + " sends " + level2Content + " of level 2 below that level");
      }
    }
  }

  /** Describes a frame's level 2 content; empty if it has none. */
  private static String partOfLevel2(ByteBuffer frames, int at) {
    int body = at + PeerFrame.HEADER_BYTES;
    int bytes = frames.getInt(at) - PeerFrame.HEADER_BYTES;
    return switch (PeerFrame.kind(frames, at)) {
      case PeerFrame.APPEND -> {
        if (LogEntry.needLevel2(frames, body + Append.FIXED_BYTES, Append.count(frames, body))) {
          yield "an entry";
        }
        yield Append.ageMillis(frames, body) == Append.NO_AGE ? "" : "an age";
      }
      case PeerFrame.SNAPSHOT -> {
        Configuration its = SnapshotOffer.configuration(frames, body, bytes);
        yield its != null && SnapshotOffer.isOfLevel2(bytes, its) ? "a snapshot" : "";
      }
      case PeerFrame.PRE_VOTE_ANSWER, PeerFrame.VOTE_ANSWER ->
          bytes == VoteAnswer.BYTES ? "" : "a reading";
      case PeerFrame.ASK, PeerFrame.ASK_ANSWER -> PeerFrame.term(frames, at) == 0 ? "" : "a number";
      default -> "";
    };
  }
}
