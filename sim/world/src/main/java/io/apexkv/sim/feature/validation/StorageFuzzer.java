package io.apexkv.sim.feature.validation;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.store.io.FileImage;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFiles;
import io.apexkv.kernel.store.wal.LogFileScan;
import io.apexkv.kernel.store.wal.LogVisitor;
import io.apexkv.kernel.store.wal.ParkedCheck;
import io.apexkv.sim.world.SimNode;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;

/** Parses mutated copies of a node's cluster map, superblock, WAL and parked files. */
final class StorageFuzzer {
  private static final int MUTATIONS = 200;

  /** The bytes that are parsed for all mutations of one file. */
  private static final int BUDGET_BYTES = 4 << 20;

  /** A disk with one file. */
  private record Copy(FileId id, ByteBuffer content) implements FileImage {
    @Override
    public long bytes(FileId file) {
      return file.equals(id) ? content.limit() : -1;
    }

    @Override
    public boolean read(FileId file, long offset, ByteBuffer buffer, int at, int length) {
      buffer.put(at, content, (int) offset, length);
      return true;
    }
  }

  private final Prng prng;

  StorageFuzzer(Prng prng) {
    this.prng = prng;
  }

  void fuzz(SimNode node) {
    byte[] map = Probe.remaining(MapCodec.encode(Objects.requireNonNull(node.subject()).map()));
    for (int i = 0; i < MUTATIONS; i++) {
      Corruptions.decode(
          "a map",
          Corruptions.any(map, 0, prng),
          bytes -> MapCodec.decodeMap(bytes, 0, bytes.limit()));
    }
    FileImage disk = node.disk().damage().offlineImage();
    Superblock superblock = SuperblockFiles.read(disk).newest();
    if (superblock == null || superblock.log().files().isEmpty()) {
      return;
    }
    fuzz(disk, Superblock.FILE, Sectors.ofSuperblock(), SuperblockFiles::read);
    Sectors sectors = Sectors.ofLog(superblock.cluster(), superblock.node());
    FileId segment = superblock.log().files().getFirst();
    fuzz(disk, segment, sectors, copy -> visitBatches(superblock, copy));
    for (FileId file : node.disk().files()) {
      if (file.kind() == FileId.Kind.PARKED) {
        fuzz(disk, file, sectors, copy -> ParkedCheck.of(superblock, copy, file));
      }
    }
  }

  /** Headers begin at block boundaries, so each round mutates the first sectors of many blocks. */
  private void fuzz(FileImage disk, FileId file, Sectors sectors, Consumer<Copy> parser) {
    int length = Math.clamp(disk.bytes(file), 0, Superblock.FILE_BYTES) & -Sectors.BLOCK_BYTES;
    ByteBuffer original = ByteBuffer.allocate(length);
    if (length == 0 || !disk.read(file, 0, original, 0, length)) {
      return;
    }
    for (int i = 0; i < Math.min(MUTATIONS, BUDGET_BYTES / length); i++) {
      ByteBuffer copy = ByteBuffer.wrap(original.array().clone());
      for (int at = 0; at < length; at += Sectors.BLOCK_BYTES) {
        byte[] payload = Probe.remaining(copy.slice(at, Sectors.PAYLOAD_BYTES));
        copy.put(at, Corruptions.overwrite(payload, 0, payload.length >> prng.below(2), prng));
        long sequence = Sectors.sequence(copy, at);
        sectors.stamp(file, at, copy, at, Sectors.SECTOR_BYTES, sequence, Sectors.number(copy, at));
      }
      Corruptions.decode(
          file.toString(), copy.array(), bytes -> parser.accept(new Copy(file, bytes)));
    }
  }

  private static void visitBatches(Superblock superblock, Copy copy) {
    LogFileScan scan = new LogFileScan(superblock.cluster(), superblock.node(), copy, copy.id);
    while (scan.next()) {
      if (scan.kind() == LogFileScan.Kind.BATCH) {
        scan.visit(new LogVisitor() {});
      }
    }
  }
}
