package io.apexkv.server.backup;

import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/** Streams the items of one group of a backup, and verifies the group's checksum at the end. */
final class BackupItemReader {

  /** Receives an item that fills its buffer. The buffer is valid only during the call. */
  interface Visitor {
    void visit(ByteBuffer item) throws IOException;
  }

  private static final int MAX_KEY_AND_VALUE_BYTES = ClientFrame.MAX_PAYLOAD_BYTES;

  private final Visitor visitor;

  /** Holds an incomplete item and the next piece of the file. */
  private final ByteBuffer window =
      ByteBuffer.allocate(Items.longestBytes(MAX_KEY_AND_VALUE_BYTES) + BackupFile.PIECE_BYTES);

  private long sessionBytesLeft;
  private long items;

  /** Parsing stops at an invalid item, but reading continues: a checksum error says more. */
  private boolean isInvalid;

  private BackupItemReader(long sessionBytes, Visitor visitor) {
    sessionBytesLeft = sessionBytes;
    this.visitor = visitor;
  }

  /**
   * Visits all items in file order.
   *
   * @param progress receives the size of each piece that was read
   * @throws StartRefused if the group is corrupt; the visitor may have seen corrupt items
   */
  static void read(BackupFile backup, SnapshotHeader group, LongConsumer progress, Visitor visitor)
      throws IOException, StartRefused {
    BackupItemReader reader = new BackupItemReader(group.sessionBytes(), visitor);
    backup.readPayload(
        group,
        piece -> {
          reader.add(piece);
          progress.accept(piece.limit());
        });
    if (reader.window.position() > 0 || reader.items != group.items()) {
      throw new StartRefused(
          "item %d of group %d in the backup has a format that this program does not know."
              .formatted(reader.items + 1, group.group()),
          "Run the version of ApexKV that wrote the backup.");
    }
  }

  private void add(ByteBuffer piece) throws IOException {
    if (isInvalid) {
      return;
    }
    int skipped = (int) Math.min(sessionBytesLeft, piece.limit());
    sessionBytesLeft -= skipped;
    window.put(piece.position(skipped)).flip();
    while (window.remaining() >= Items.HEADER_BYTES) {
      int at = window.position();
      isInvalid = !isPlainItem(at);
      int bytes = Items.bytes(window, at);
      if (isInvalid || bytes > window.remaining()) {
        break;
      }
      visitor.visit(window.slice(at, bytes));
      window.position(at + bytes);
      items++;
    }
    window.compact();
  }

  /** A backup has merged its SSTables, so it has neither manifest rows nor tombstones. */
  private boolean isPlainItem(int at) {
    return !Items.hasUnknownFlags(window, at)
        && !Items.isRow(window, at)
        && !Items.isTombstone(window, at)
        && Items.valueLength(window, at) >= 0
        && (long) Items.keyLength(window, at) + Items.valueLength(window, at)
            <= MAX_KEY_AND_VALUE_BYTES;
  }
}
