package io.apexkv.kernel;

import io.apexkv.kernel.base.Nullable;

/**
 * Where a damage is. Traces carry it as one number.
 *
 * @param file null if no single file has it
 */
public record DamagePlace(DamagedPart part, @Nullable FileId file) {

  private static final int PART_SHIFT = 56;
  private static final int KIND_SHIFT = 48;
  private static final long ID_MASK = (1L << KIND_SHIFT) - 1;

  /** The part in the highest byte, then the code of the file's kind or 0, then the file's id. */
  public long code() {
    long ofFile =
        file == null ? 0 : (long) file.kind().code() << KIND_SHIFT | (file.id() & ID_MASK);
    return (long) part.ordinal() << PART_SHIFT | ofFile;
  }

  /** Whether this version knows the part in a {@link #code}. */
  static boolean isKnown(long code) {
    return code >>> PART_SHIFT < DamagedPart.values().length;
  }

  /** Whether a damage here that was reported with this group is a Raft group's, not the node's. */
  public boolean isOfGroup(long group) {
    return group != Config.LOCAL_GROUP
        && part != DamagedPart.SUPERBLOCK
        && (part != DamagedPart.LOG || group != 0);
  }

  /** The place with this {@link #code}. */
  public static DamagePlace of(long code) {
    DamagedPart part = DamagedPart.values()[(int) (code >>> PART_SHIFT)];
    for (FileId.Kind kind : FileId.Kind.values()) {
      if (kind.code() == (code >>> KIND_SHIFT & 0xFF)) {
        return new DamagePlace(part, new FileId(kind, code & ID_MASK));
      }
    }
    return new DamagePlace(part, null);
  }
}
