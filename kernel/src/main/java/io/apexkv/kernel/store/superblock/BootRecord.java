package io.apexkv.kernel.store.superblock;

import io.apexkv.kernel.BootId;
import java.util.ArrayList;
import java.util.List;

/**
 * The boot ids that a data directory records about itself. They are stored in the node's own row
 * among the {@linkplain Superblock#voters voters}, which older releases preserve but ignore, so the
 * disk format is unchanged.
 *
 * @param firstBootId has the {@linkplain BootId bits of the directory}, and the counter of the boot
 *     since which all boot ids have had them; 0 before that
 * @param refusedBootId the last boot in which this program marked the directory as refused, or
 *     after which it was readmitted; 0 if there is none
 */
public record BootRecord(long firstBootId, long refusedBootId) {

  /** Reads the row. */
  public static BootRecord of(Superblock superblock) {
    for (Superblock.Voter voter : superblock.voters()) {
      if (voter.node() == superblock.node()) {
        return new BootRecord(voter.heardBootId(), voter.heardPosition());
      }
    }
    return new BootRecord(0, 0);
  }

  /**
   * A refused directory, with which a node starts again. Its boot counter jumps, so that the other
   * servers can still tell if they have heard boots that it never had.
   *
   * <p>A release marks a directory on the claim of any foreign node. This program needs proof, so
   * its mark is probably right. Then the node also begins in doubt.
   */
  public static Superblock readmitted(Superblock refused) {
    BootRecord row = of(refused);
    long boot = refused.bootCounter();
    boolean isProven = row.refusedBootId != 0;
    long refusedBootId = isProven ? row.refusedBootId : BootId.withoutBits(boot);
    long jumped = Math.max(boot, BootId.counter(refusedBootId) + BootId.SKIPPED_BOOTS);
    int flags = (refused.flags() & ~Superblock.REFUSED) | (isProven ? Superblock.IN_DOUBT : 0);
    Superblock next = refused.with(jumped, flags).with(refused.endedDoubts().withoutCrash());
    return new BootRecord(row.firstBootId, refusedBootId).putInto(next);
  }

  /**
   * Adds this row to the superblock of a new boot.
   *
   * @param drawn the first boot id, if the directory needs one; 0 from who draws none
   */
  public Superblock addToBoot(Superblock found, Superblock booted, long drawn) {
    if (drawn == 0) {
      return booted;
    }
    long first = firstBootId == 0 ? drawn : firstBootId;
    if (!found.has(Superblock.KEEPS_BITS)) {
      first += BootId.withoutBits(booted.bootCounter()) - BootId.withoutBits(BootId.counter(first));
    }
    return new BootRecord(first, refusedBootId).putInto(booted.with(Superblock.KEEPS_BITS));
  }

  Superblock putInto(Superblock superblock) {
    List<Superblock.Voter> voters = new ArrayList<>();
    for (Superblock.Voter voter : superblock.voters()) {
      voters.add(
          voter.node() == superblock.node()
              ? new Superblock.Voter(
                  voter.node(), firstBootId, refusedBootId, voter.cameLater(), voter.isGone())
              : voter);
    }
    return superblock.withVoters(voters);
  }
}
