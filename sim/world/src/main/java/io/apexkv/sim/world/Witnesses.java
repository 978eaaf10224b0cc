package io.apexkv.sim.world;

import io.apexkv.kernel.BootId;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFile;
import io.apexkv.kernel.store.superblock.SuperblockFiles;
import java.nio.ByteBuffer;

/** Reads on the nodes' disks what they remember of each other's starts. */
final class Witnesses {

  private Witnesses() {}

  /**
   * Whether all other nodes would know a process that began now on a node's disk for one of an
   * older disk: each remembers a start that comes later, or has the same number. And the node must
   * need one of them: the only voter of a group serves without asking anybody (seeds 2178, 2816 and
   * 2860).
   */
  static boolean wouldRefuse(World world, int node) {
    Superblock own = superblock(world.node(node));
    boolean wasAlone = world.node(node).wasOnlyVoter || world.node(node).members().size() == 1;
    boolean all = own != null && !wasAlone;
    for (int id = 1; id <= world.size(); id++) {
      all &= id == node || knows(superblock(world.node(id)), node, own);
    }
    return all;
  }

  private static boolean knows(@Nullable Superblock other, int node, @Nullable Superblock own) {
    return other != null && own != null && heardBoot(other, node) > own.bootCounter();
  }

  /** The last start of a node that another one remembers; 0 if it remembers none. */
  static long heardBoot(Superblock other, int node) {
    for (Superblock.Voter voter : other.voters()) {
      if (voter.node() == node) {
        return BootId.counter(voter.heardBootId());
      }
    }
    return 0;
  }

  static @Nullable Superblock superblock(SimNode node) {
    if (node.isSpare()) {
      return null;
    }
    return new SuperblockFiles(read(node, Superblock.FILE), read(node, Superblock.SECOND_FILE))
        .newest();
  }

  private static SuperblockFile read(SimNode node, FileId file) {
    ByteBuffer bytes = ByteBuffer.allocate(Superblock.FILE_BYTES);
    if (node.disk().sizeBytes(file) == Superblock.FILE_BYTES) {
      node.disk().read(file, 0, bytes, 0, Superblock.FILE_BYTES);
    }
    return SuperblockFile.read(bytes);
  }
}
