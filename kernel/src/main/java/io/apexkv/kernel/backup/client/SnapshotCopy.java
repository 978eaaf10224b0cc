package io.apexkv.kernel.backup.client;

import io.apexkv.kernel.backup.client.BackupStorage.SeenKeys;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ManifestHeader;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.version.Manifest;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * One attempt to copy a snapshot that a node has offered. If it references SSTables, the copy gets
 * only the newest item of each key. So a backup has no garbage, and its format is independent of
 * node memory.
 */
final class SnapshotCopy {
  private final Sources sources;
  private final BackupStorage storage;
  private final SnapshotHeader header;
  private final int pieceBytes;
  private final SnapshotOutput out;
  private final Consumer<@Nullable SnapshotHeader> then;
  private final Manifest manifest;
  private final Crc crc = new Crc().begin();
  private final ValueRef item = new ValueRef();
  private final GrowingBuffer unparsed = new GrowingBuffer();
  private final List<RemoteRunIterator> runs = new ArrayList<>();

  /** The keys in the snapshot itself, which shadow those in SSTables; null without a manifest. */
  private @Nullable SeenKeys newest;

  private long fetchedBytes;
  private long tableBytes;

  /**
   * @param then gets the header of the copy; null if the node no longer has the snapshot. Other
   *     failures go to {@code sources}
   */
  SnapshotCopy(
      Sources sources,
      BackupStorage storage,
      SnapshotHeader header,
      int pieceBytes,
      Consumer<ByteBuffer> sink,
      Consumer<@Nullable SnapshotHeader> then) {
    this.sources = sources;
    this.storage = storage;
    this.header = header;
    this.pieceBytes = pieceBytes;
    this.then = then;
    out = new SnapshotOutput(sink, pieceBytes);
    manifest = new Manifest(header.group(), header.sessionBytes());
  }

  long fetchedBytes() {
    return fetchedBytes;
  }

  /** The total bytes to fetch, as far as known. */
  long totalBytes() {
    tableBytes =
        tableBytes == 0 && manifest.isComplete() ? manifest.runs().fileBytes() : tableBytes;
    return header.payloadBytes() + tableBytes;
  }

  /** Copies the rest of the snapshot with this number, and then its SSTables. */
  void copy(long sequence) {
    if (fetchedBytes < header.payloadBytes()) {
      fetch(sequence, fetchedBytes, () -> then.accept(null), piece -> parse(sequence, piece));
    } else if (crc.value() != header.crc()) {
      sources.failOnChecksum(header.group(), "its snapshot");
    } else if (newest == null) {
      then.accept(out.finish(header));
    } else {
      manifest.runs().runs().forEach(run -> runs.add(new RemoteRunIterator(run)));
      mergeTables();
    }
  }

  private void fetch(long sequence, long offset, Runnable ifGone, Consumer<ByteBuffer> received) {
    Consumer<@Nullable ByteBuffer> count =
        piece -> {
          if (piece == null || !piece.hasRemaining()) {
            ifGone.run();
          } else {
            fetchedBytes += piece.remaining();
            received.accept(piece);
          }
        };
    long[] fields = {header.group(), sequence, offset, pieceBytes};
    sources.ask(ClientCommand.FETCH_SNAPSHOT, ClientAnswer.PIECE, count, fields);
  }

  private void parse(long sequence, ByteBuffer piece) {
    int length = piece.remaining();
    int sessionBytes = Math.clamp(header.sessionBytes() - (fetchedBytes - length), 0, length);
    crc.add(piece, piece.position(), length);
    manifest.add(piece, piece.position(), length);
    out.write(piece, piece.position(), sessionBytes);
    unparsed.add(piece, piece.position() + sessionBytes, length - sessionBytes);
    copyOwnItems(unparsed.buffer(), unparsed.length());
    copy(sequence);
  }

  private void copyOwnItems(ByteBuffer in, int end) {
    int at = 0;
    while (end - at >= Items.HEADER_BYTES && end - at >= Items.bytes(in, at)) {
      item.set(in, at);
      if (ManifestHeader.is(in, at)) {
        newest = storage.newKeySet(header.items());
      }
      if (newest != null && !Items.isRow(in, at)) {
        newest.add(item);
      }
      if (Items.isRow(in, at) || item.isTombstone()) {
        out.drop(item);
      } else {
        out.keep(item);
      }
      at += item.itemBytes();
    }
    unparsed.removeFirst(at);
  }

  /** Merges the runs until one of them needs a piece, or all have ended. */
  private void mergeTables() {
    while (true) {
      ValueRef first = null; // the lowest key, from the newest run that has it
      for (RemoteRunIterator run : runs) {
        ValueRef head = run.head();
        if (head == null && run.needsPiece()) {
          fetchTable(run);
          return;
        }
        if (head != null
            && (first == null
                || head.compareKey(first.buffer(), first.keyOffset(), first.keyLength()) < 0)) {
          first = head;
        }
      }
      if (first == null) {
        then.accept(out.finish(header));
        return;
      }
      take(first);
    }
  }

  private void take(ValueRef first) {
    if (!first.isTombstone() && !Objects.requireNonNull(newest).has(first)) {
      out.add(first);
    }
    ByteBuffer key = KeySpan.keyOf(first);
    for (RemoteRunIterator run : runs) {
      ValueRef head = run.head();
      if (head != null && head.compareKey(key, 0, key.capacity()) == 0) {
        run.take();
      }
    }
  }

  private void fetchTable(RemoteRunIterator run) {
    fetch(
        run.sequence(),
        run.fetchedBytes(),
        () -> sources.fail("it has one of its tables no more"),
        piece -> {
          if (run.add(piece)) {
            mergeTables();
          } else {
            sources.failOnChecksum(header.group(), "one of its tables");
          }
        });
  }

  void close() {
    if (newest != null) {
      newest.close();
    }
  }
}
