package io.apexkv.kernel;

/**
 * A file of the data directory. Files have a fixed size from creation to deletion; there is no
 * rename, append or truncate.
 *
 * @param kind what the file holds
 * @param id 0 or more; unique within the kind
 */
public record FileId(Kind kind, long id) implements Comparable<FileId> {

  /** The kinds of files; codes are part of the disk format. */
  public enum Kind {
    /** Identity, boot counter and hard state, in two copies; id 0, and from level 2 on also 1. */
    SUPERBLOCK(1, "superblock"),
    /** A segment of the write-ahead log. */
    WAL(2, "wal"),
    /** The state of a group at one index; two files a group: its number times 256, and 1 more. */
    SNAPSHOT(3, "snapshot"),
    /** Entries of a group that have left the shared log: its number times 2^32, plus a count. */
    PARKED(4, "parked"),
    /** Keeps room for the next snapshots, and holds nothing; from level 2 on. */
    BALLAST(5, "ballast"),
    /** Sorted keys of a group: its number times 2^37, plus a random name; from level 2 on. */
    TABLE(6, "table");

    private final int code;
    private final String label;

    Kind(int code, String label) {
      this.code = code;
      this.label = label;
    }

    /** The code on disk, 1 to 255. */
    public int code() {
      return code;
    }

    /** The first part of the file's name in a directory. */
    public String label() {
      return label;
    }
  }

  @Override
  public int compareTo(FileId other) {
    int byKind = Integer.compare(kind.code, other.kind.code);
    return byKind != 0 ? byKind : Long.compare(id, other.id);
  }
}
