package io.apexkv.kernel;

import io.apexkv.kernel.base.Nullable;

/**
 * The location of corrupt data on a node. Traces encode it as one number.
 *
 * @param file null if the corruption is not in a single file
 */
public record DamageLocation(DamagedPart part, @Nullable FileId file) {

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

  /**
   * Whether corruption here, reported for {@code group}, affects a Raft group rather than the node.
   */
  public boolean isOfGroup(long group) {
    return group != Config.LOCAL_GROUP
        && part != DamagedPart.SUPERBLOCK
        && (part != DamagedPart.LOG || group != 0);
  }

  /** Decodes a {@link #code}. */
  public static DamageLocation of(long code) {
    DamagedPart part = DamagedPart.values()[(int) (code >>> PART_SHIFT)];
    for (FileId.Kind kind : FileId.Kind.values()) {
      if (kind.code() == (code >>> KIND_SHIFT & 0xFF)) {
        return new DamageLocation(part, new FileId(kind, code & ID_MASK));
      }
    }
    return new DamageLocation(part, null);
  }
}
