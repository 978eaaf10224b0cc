package io.apexkv.kernel.store.scrub;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import java.nio.ByteBuffer;
import java.util.List;

/** Scrubs both snapshot files of each group. Only the newest snapshot must be complete. */
final class SnapshotScrubTarget implements ScrubTarget {

  private final SnapshotFiles files;

  /** The newest snapshot's sequence when the read began; 0 if it was in the other file. */
  private long askedSequence;

  SnapshotScrubTarget(SnapshotFiles files) {
    this.files = files;
  }

  @Override
  public List<FileId> files() {
    return files.all();
  }

  @Override
  public long bytes(FileId file) {
    return files.unspoiledBytes(file);
  }

  @Override
  public void beginRead(FileId file) {
    askedSequence = files.sequenceIn(file);
  }

  @Override
  public @Nullable Finding verify(FileId file, long offset, ByteBuffer window, int length) {
    if (askedSequence == 0 || askedSequence != files.sequenceIn(file)) {
      return null;
    }
    long end = Math.min(offset + length, files.usedBytes(file));
    for (int at = 0; offset + at < end; at += Sectors.SECTOR_BYTES) {
      if (Sectors.sequence(window, at) != askedSequence && !isPadding(offset + at)) {
        return new Finding(file, offset + at);
      }
    }
    return null;
  }

  /** A crash can tear the header's block. The snapshot counts if the first sector has landed. */
  private static boolean isPadding(long offset) {
    return offset > 0 && offset < Sectors.BLOCK_BYTES;
  }

  @Override
  public void damaged(Finding finding) {
    files.damaged(finding.file(), finding.offset());
  }
}
