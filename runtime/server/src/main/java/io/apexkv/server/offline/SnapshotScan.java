package io.apexkv.server.offline;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.session.SavedSession;
import io.apexkv.kernel.store.ItemSink;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.io.Damage;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.Manifest;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.SnapshotReader;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.node.Node;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A file of snapshots of a stopped node, with the reader of the kernel. */
public final class SnapshotScan {

  private static final int WINDOW_BYTES = 1 << 20;

  private final StoppedFiles files;
  private final FileId file;
  private final Sectors sectors;
  private final @Nullable SnapshotHeader header;
  private final long sequence;
  private boolean isOfLaterProgram;
  private Manifest rows = new Manifest(0, 0);

  /**
   * Reads the header.
   *
   * @param superblock says whose files these are
   */
  public SnapshotScan(StoppedFiles files, Superblock superblock, FileId file) {
    this.files = files;
    this.file = file;
    sectors = Sectors.ofLog(superblock.cluster(), superblock.node());
    ByteBuffer block = ByteBuffer.allocate(Sectors.BLOCK_BYTES);
    boolean isThere =
        files.bytes(file) >= Sectors.BLOCK_BYTES
            && files.read(file, 0, block, 0, Sectors.BLOCK_BYTES)
            && sectors.classify(file, 0, block, 0) == Sectors.Kind.VALID
            && Sectors.number(block, 0) == 0;
    header = isThere ? SnapshotHeader.decodeSector(block, 0) : null;
    sequence = Sectors.sequence(block, 0);
  }

  /** Which file this is. */
  public FileId file() {
    return file;
  }

  /** What the snapshot is of, or null if the file has none. */
  public @Nullable SnapshotHeader header() {
    return header;
  }

  /** Of the two files of a group, the one with the higher sequence counts. */
  public long sequence() {
    return header == null ? 0 : sequence;
  }

  /**
   * Whether {@link #read} has failed on something that is no damage, but unknown to this program.
   */
  boolean isOfLaterProgram() {
    return isOfLaterProgram;
  }

  /** The runs that it names, once it is {@linkplain #read read}. */
  public LsmVersion runs() {
    return rows.runs();
  }

  /** The keys of its group then, also those in tables. */
  public long keys() {
    return rows.isComplete() ? rows.keys() : header == null ? 0 : header.items();
  }

  /** Checks each sector of the file, also beyond its snapshot. No crash leaves such damage. */
  public List<DamagedRange> damagedSectors() {
    List<DamagedRange> damages = new ArrayList<>();
    ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES);
    long fileBytes = files.bytes(file) & -Sectors.BLOCK_BYTES;
    for (long from = 0; from < fileBytes; from += WINDOW_BYTES) {
      int bytes = (int) Math.min(WINDOW_BYTES, fileBytes - from);
      files.read(file, from, window, 0, bytes);
      for (int at = 0; at < bytes; at += Sectors.SECTOR_BYTES) {
        if (sectors.classify(file, from + at, window, at) == Sectors.Kind.INVALID) {
          DamagedRange.add(damages, file, from + at, Sectors.SECTOR_BYTES);
        }
      }
    }
    return damages;
  }

  /** The damage of a snapshot that must be whole and is not, although no sector is damaged. */
  public DamagedRange asDamagedWhole() {
    return new DamagedRange(file, 0, files.bytes(file), "The snapshot is not what its header says");
  }

  /**
   * Reads all of it.
   *
   * @param items gets each key with its value, and each tombstone
   * @return what is wrong, or null if the snapshot is whole
   */
  public @Nullable String read(ItemSink items) {
    if (header == null) {
      return "the snapshot has no header";
    }
    ReadOnlyHost host = new ReadOnlyHost(files);
    Disk disk = new Disk();
    ByteBuffer[] chunks = {
      ByteBuffer.allocate(Node.CHUNK_BYTES), ByteBuffer.allocate(Node.CHUNK_BYTES)
    };
    SnapshotReader reader = new SnapshotReader(disk, sectors, chunks, host::halt);
    reader.begin(file, sequence, header.payloadBytes(), files.bytes(file));
    long sessionBytes = header.sessionBytes();
    long itemBytes = header.itemBytes();
    long count = 0;
    rows = new Manifest(header.group(), 0);
    ItemSink ofRows = rows::add;
    boolean goesOn = true;
    while (goesOn && host.halted() == null) {
      disk.emit(host);
      goesOn = host.complete(disk::done);
      while (sessionBytes > 0 && reader.hasSession()) {
        int bytes = (int) SavedSession.bytes(reader.buffer(), reader.offset());
        reader.take(bytes);
        sessionBytes -= bytes;
      }
      while (sessionBytes == 0 && itemBytes > 0 && reader.hasItem()) {
        int bytes = Items.bytes(reader.buffer(), reader.offset());
        (Items.isRow(reader.buffer(), reader.offset()) ? ofRows : items)
            .item(reader.buffer(), reader.offset(), bytes);
        reader.take(bytes);
        itemBytes -= bytes;
        count++;
      }
      reader.readOn();
    }
    if (host.halted() != null) {
      isOfLaterProgram = true;
      return host.halted();
    }
    if (reader.isDamaged()) {
      return reader.damage() + ". " + Damage.ADVICE;
    }
    boolean isWhole =
        sessionBytes + itemBytes == 0 && count == header.items() && reader.crc() == header.crc();
    return isWhole ? null : "the snapshot is not what its header says. " + Damage.ADVICE;
  }
}
