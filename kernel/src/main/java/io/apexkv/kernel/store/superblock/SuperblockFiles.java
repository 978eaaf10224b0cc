package io.apexkv.kernel.store.superblock;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.FileImage;
import java.util.ArrayList;
import java.util.List;

/**
 * What the two files of the superblock say together, and whether that is enough to start with.
 *
 * <p>The newest intact copy counts, if no newer one can have been acknowledged. {@link
 * SuperblockPair} keeps this promise: <em>a file with an intact copy has got every copy that was
 * acknowledged since</em>. So a newer one is not in the slot of the newest, which it would have
 * overwritten. It would be in the other slot of every such file. One of these files, in which that
 * slot {@linkplain SuperblockSlot#mayHideCopy hides nothing}, proves that there is none.
 *
 * @param second it is missing below level 2
 */
public record SuperblockFiles(SuperblockFile first, SuperblockFile second) {

  /** Reads the files of a stopped node. */
  public static SuperblockFiles read(FileImage image) {
    return new SuperblockFiles(
        SuperblockFile.read(image, Superblock.FILE),
        SuperblockFile.read(image, Superblock.SECOND_FILE));
  }

  /** The first or the second. */
  public SuperblockFile of(FileId file) {
    return file.equals(Superblock.FILE) ? first : second;
  }

  /** The newest intact copy, or null if there is none. */
  public @Nullable Superblock newest() {
    return first.sequence() >= second.sequence() ? first.newest() : second.newest();
  }

  /** The sequence of the copy that is written next. */
  public long nextSequence() {
    return SuperblockStore.nextSequence(
        Math.max(first.sequence(), second.sequence()),
        Math.max(first.highestSequence(), second.highestSequence()));
  }

  /** The version of an intact copy that this program can't read, or 0. */
  public int otherVersion() {
    return Math.max(first.otherVersion(), second.otherVersion());
  }

  /** Why no node may start with these files; null if {@link #newest} has all that was promised. */
  public @Nullable String problem() {
    Superblock newest = newest();
    if (newest == null) {
      return first.bytes() < 0 || first.hasItsSize()
          ? "the superblock has no intact copy"
          : "the superblock has " + first.bytes() + " bytes, expected " + Superblock.FILE_BYTES;
    }
    if (isOfAnother(first.newest(), newest) || isOfAnother(second.newest(), newest)) {
      return "the two files of the superblock are of different nodes";
    }
    long next = newest.sequence() + 1;
    if (rulesOut(first, newest) || rulesOut(second, newest)) {
      return null;
    }
    return "the superblock at offset "
        + Math.max(
            Superblock.slotOffset(next),
            (first.newest() == null ? second : first).slotOf(next).damagedAt())
        + " does not hold what was written there, so that a newer copy than the intact"
        + " one may be lost";
  }

  /** The second file was made of blanks. So if there is one, no crash leaves zeros in both. */
  private static boolean rulesOut(SuperblockFile file, Superblock newest) {
    SuperblockSlot next = file.slotOf(newest.sequence() + 1);
    boolean mayBeErased = next.mayBeErased() && newest.has(Superblock.IN_TWO_FILES);
    return file.newest() != null && !next.mayHideCopy() && !mayBeErased;
  }

  private static boolean isOfAnother(@Nullable Superblock copy, Superblock newest) {
    return copy != null
        && (!copy.cluster().equals(newest.cluster()) || copy.node() != newest.node());
  }

  /** What no crash leaves: the first such sector of each slot, and a file that is lost. */
  public List<DamagedRange> damages() {
    Superblock newest = newest();
    List<DamagedRange> damages = new ArrayList<>(first.damages(Superblock.FILE));
    // A crash may leave anything in a second file that was being created.
    if (second.newest() != null || (newest != null && newest.has(Superblock.IN_TWO_FILES))) {
      damages.addAll(second.damages(Superblock.SECOND_FILE));
    }
    return damages;
  }
}
