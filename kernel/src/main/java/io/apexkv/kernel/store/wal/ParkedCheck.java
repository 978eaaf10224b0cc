package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.FileImage;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.Superblock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The offline verification of a {@linkplain ParkedFiles parked log file}. {@link Recovery} decides
 * whether the node needs the file.
 *
 * @param header null if the file was never finished, or its header is damaged
 * @param damages in the order of the file
 */
public record ParkedCheck(@Nullable ParkedHeader header, List<DamagedRange> damages) {

  /**
   * Reads a file.
   *
   * @param superblock the newest copy
   */
  public static ParkedCheck of(Superblock superblock, FileImage image, FileId file) {
    Sectors sectors = Sectors.ofLog(superblock.cluster(), superblock.node());
    ByteBuffer block = ByteBuffer.allocate(Sectors.BLOCK_BYTES);
    List<DamagedRange> damages = new ArrayList<>();
    long fileBytes = image.bytes(file) & -Sectors.BLOCK_BYTES;
    ParkedHeader header = null;
    for (long from = 0; from < fileBytes; from += Sectors.BLOCK_BYTES) {
      image.read(file, from, block, 0, Sectors.BLOCK_BYTES);
      if (from == 0) {
        header = ParkedHeader.decode(sectors, file, block);
      }
      for (int at = 0; at < Sectors.BLOCK_BYTES; at += Sectors.SECTOR_BYTES) {
        boolean isIntact =
            header == null
                ? sectors.classify(file, from + at, block, at) != Sectors.Kind.INVALID
                : header.verifies(sectors, from + at, block, at);
        if (!isIntact) {
          DamagedRange.add(damages, file, from + at, Sectors.SECTOR_BYTES);
        }
      }
    }
    if (header != null && fileBytes < header.fileBytes()) {
      long missing = header.fileBytes() - fileBytes;
      damages.add(new DamagedRange(file, fileBytes, missing, "The file's end is missing"));
    }
    return new ParkedCheck(header, damages);
  }
}
