package io.apexkv.cli.backup;

import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ManifestHeader;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.version.Manifest;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes one Raft group into a backup. If its snapshot references SSTables, the backup gets only
 * the newest item of each key. So a backup has no garbage, and its format is independent of node
 * memory.
 */
final class GroupBackup implements Closeable {
  private static final int BUFFER_BYTES = 4 << 20;

  /** Receives a group's sessions and items. */
  interface Output {
    /** Discards what an earlier attempt has added. */
    void begin() throws IOException;

    void add(ByteBuffer piece) throws IOException;

    /** Completes the group; false if it must be copied again. */
    boolean end(SnapshotHeader header, Instant offered) throws IOException;
  }

  private final SnapshotHeader header;
  private final Path directory;
  private final Output writer;
  private final RemoteRunIterator.RemoteFiles remoteFiles;
  private final Manifest rows;
  private final Crc snapshotCrc = new Crc().begin();
  private final Crc crc = new Crc().begin();
  private final ValueRef item = new ValueRef();

  /** Buffers for partially received snapshot items, and for items not yet written. */
  private final ByteBuffer in = ByteBuffer.allocate(BUFFER_BYTES);

  private final ByteBuffer out = ByteBuffer.allocate(BUFFER_BYTES);

  /** The keys in the snapshot itself, which shadow those in SSTables; null without a manifest. */
  private @Nullable MappedKeySet newest;

  private long tableBytes;
  private long items;
  private long itemBytes;
  private long digestChange;

  GroupBackup(
      SnapshotHeader header,
      Path directory,
      Output writer,
      RemoteRunIterator.RemoteFiles remoteFiles) {
    this.header = header;
    this.directory = directory;
    this.writer = writer;
    this.remoteFiles = remoteFiles;
    rows = new Manifest(header.group(), header.sessionBytes());
  }

  /** The total bytes to fetch, as far as known. */
  long totalBytes() {
    tableBytes = tableBytes == 0 && rows.isComplete() ? rows.runs().fileBytes() : tableBytes;
    return header.payloadBytes() + tableBytes;
  }

  /** Copies the group and returns its new header; null if the node no longer has the snapshot. */
  @Nullable
  SnapshotHeader copy(long sequence) throws BackupSources.SourceFailed, IOException {
    writer.begin();
    for (long done = 0; done < header.payloadBytes(); ) {
      ByteBuffer piece = remoteFiles.from(sequence, done);
      if (piece == null) {
        return null;
      }
      int sessionBytes = Math.clamp(header.sessionBytes() - done, 0, piece.remaining());
      done += piece.remaining();
      snapshotCrc.add(piece, piece.position(), piece.remaining());
      rows.add(piece, piece.position(), piece.remaining());
      write(piece, piece.position(), sessionBytes);
      in.put(piece.position(piece.position() + sessionBytes));
      copyOwnItems();
    }
    if (snapshotCrc.value() != header.crc()) {
      throw new BackupSources.SourceFailed("its snapshot arrived with a wrong checksum");
    }
    if (newest != null) {
      copyTables(newest);
    }
    writer.add(out.flip());
    return header.withItems(items, itemBytes, digestChange, crc.value());
  }

  private void copyOwnItems() throws IOException {
    int at = 0;
    while (in.position() - at >= Items.HEADER_BYTES && in.position() - at >= Items.bytes(in, at)) {
      item.set(in, at);
      if (ManifestHeader.is(in, at)) {
        newest = new MappedKeySet(directory, header.items());
      }
      if (newest != null && !Items.isRow(in, at)) {
        newest.add(item);
      }
      if (Items.isRow(in, at) || item.isTombstone()) {
        digestChange -= Items.digest(in, at);
      } else {
        write(item);
      }
      at += item.itemBytes();
    }
    in.flip().position(at).compact();
  }

  private void copyTables(MappedKeySet shadowed) throws BackupSources.SourceFailed, IOException {
    List<RemoteRunIterator> runs = new ArrayList<>();
    rows.runs().runs().forEach(run -> runs.add(new RemoteRunIterator(run, remoteFiles)));
    for (ValueRef first = first(runs); first != null; first = first(runs)) {
      if (!first.isTombstone() && !shadowed.has(first)) {
        digestChange += Items.digest(first.buffer(), first.item());
        write(first);
      }
      ByteBuffer key = KeySpan.keyOf(first);
      for (RemoteRunIterator run : runs) {
        ValueRef head = run.head();
        if (head != null && head.compareKey(key, 0, key.capacity()) == 0) {
          run.take();
        }
      }
    }
  }

  /** The lowest key of all runs, from the newest that has it. */
  private static @Nullable ValueRef first(List<RemoteRunIterator> runs)
      throws BackupSources.SourceFailed {
    ValueRef first = null;
    for (RemoteRunIterator run : runs) {
      ValueRef head = run.head();
      if (head != null
          && (first == null
              || head.compareKey(first.buffer(), first.keyOffset(), first.keyLength()) < 0)) {
        first = head;
      }
    }
    return first;
  }

  private void write(ValueRef kept) throws IOException {
    items++;
    itemBytes += kept.itemBytes();
    write(kept.buffer(), kept.item(), kept.itemBytes());
  }

  private void write(ByteBuffer buffer, int offset, int length) throws IOException {
    if (length > out.remaining()) {
      writer.add(out.flip());
      out.clear();
    }
    crc.add(buffer, offset, length);
    out.put(buffer.slice(offset, length));
  }

  @Override
  public void close() {
    if (newest != null) {
      newest.close();
    }
  }
}
