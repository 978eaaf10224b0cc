package io.apexkv.kernel.store.wal;

import static io.apexkv.kernel.store.wal.BatchFormat.*;

import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.store.io.Damage;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.LogFiles;
import java.nio.ByteBuffer;

/**
 * Lets log recovery skip a corrupt batch, if the next batch proves that it held only plain entries.
 * They become holes, whose indexes and terms are known from the next batch's directory.
 *
 * <p>Only the header and directory of the next batch must be intact. They were written after the
 * corrupt batch was durable, so the rest of the next batch may be torn or corrupt.
 */
final class HoleScan {

  private final LogWindow window;
  private final Sectors sectors;
  private final LogFiles files;
  private final LogReplay replay;
  private final Runnable steppedOver;
  private final Runnable otherwise;

  /** The segment that the window shows. */
  private long segment;

  /**
   * A scan after the last batch of the replay.
   *
   * @param steppedOver runs when the damaged batch is the replay's last one
   * @param otherwise runs if nobody knows that it was plain; nothing has changed then
   */
  HoleScan(
      LogWindow window,
      Sectors sectors,
      LogFiles files,
      LogReplay replay,
      Runnable steppedOver,
      Runnable otherwise) {
    this.window = window;
    this.sectors = sectors;
    this.files = files;
    this.replay = replay;
    this.steppedOver = steppedOver;
    this.otherwise = otherwise;
  }

  void begin() {
    segment = replay.last().segment;
    if (replay.last().sequence == 0) {
      otherwise.run(); // only the first batch tells where the groups begin
    } else {
      search(replay.last().end());
    }
  }

  /** The first batch of recovery has hard states, so a plain one follows its own boot's last. */
  private long lostSequence() {
    return replay.last().sequence + 1;
  }

  private void search(int offset) {
    if (window.isLost(files.file(segment))) {
      otherwise.run();
    } else if (offset < window.segmentBytes()) {
      window.read(files.file(segment), offset, this::findLaterSector);
    } else if (segment < files.last()) {
      segment++;
      search(0);
    } else {
      otherwise.run();
    }
  }

  /** The first sector of any batch after the damaged one must begin its successor. */
  private void findLaterSector() {
    for (int at = 0; at < window.bytes(); at += Sectors.SECTOR_BYTES) {
      if (isValid(at) && Sectors.sequence(window.buffer(), at) > lostSequence()) {
        int offset = window.offset() + at;
        if (offset % Sectors.BLOCK_BYTES == 0) {
          window.read(window.file(), offset, this::verify);
        } else {
          otherwise.run();
        }
        return;
      }
    }
    search(window.offset() + window.bytes());
  }

  /** The window begins with that sector. */
  private void verify() {
    ByteBuffer header = window.buffer();
    int rows = header.getInt(DIRECTORY_ROWS_AT);
    BatchRef lost = previous(header, 0);
    boolean isPlain =
        hasSectors(HEADER_BYTES)
            && header.getInt(MAGIC_AT) == MAGIC
            && header.getShort(VERSION_AT) == VERSION
            && (header.getShort(FLAGS_AT) & FOLLOWS_PLAIN) != 0
            && lost.sequence == lostSequence()
            && isBehind(replay.last(), lost.segment, lost.offset)
            && isBehind(lost, segment, window.offset())
            && rows >= 0
            && rows <= Directory.MAX_ROWS
            && hasSectors(HEADER_BYTES + rows * Directory.ROW_BYTES);
    if (!isPlain) {
      otherwise.run();
      return;
    }
    ByteBuffer payload = ByteBuffer.allocate(HEADER_BYTES + rows * Directory.ROW_BYTES);
    Sectors.gather(header, payload.capacity(), payload, 0);
    if (openHoles(lost, Directory.read(payload, HEADER_BYTES, rows))) {
      replay.lost(lost);
      steppedOver.run();
    } else {
      window.refuse(
          HaltReason.DAMAGE,
          window.offset(),
          "the directory of the damaged batch "
              + BatchRef.show(lost.sequence)
              + " verifies, but does not follow the log before it; "
              + Damage.WHAT_TO_DO);
    }
  }

  /** Replays a placeholder for each entry; false if they cannot follow the log. */
  private boolean openHoles(BatchRef lost, Directory rows) {
    replay.directory().clear();
    replay.sink().batchLost(files.file(lost.segment), lost.offset);
    for (int row = 0; row < rows.rows(); row++) {
      int place = GroupLog.place(replay.groups(), rows.group(row));
      long first = rows.firstIndex(row);
      long count = rows.count(row);
      if (place < 0 || count < 1 || count > lost.bytes / ENTRY_HEADER_BYTES) {
        return false;
      }
      LogIndex log = replay.groups()[place].index;
      if (first != log.lastIndex() + 1 || rows.term(row) < log.lastTerm()) {
        return false;
      }
      log.append(first, count, rows.term(row), LogIndex.position(lost.segment, lost.offset));
      log.holes().open(first, log.lastIndex());
      for (long index = first; index <= log.lastIndex(); index++) {
        replay.directory().add(rows.group(row), index, rows.term(row));
      }
      ByteBuffer entries = ByteBuffer.allocate((int) count * ENTRY_HEADER_BYTES);
      LogHoles.putPlaceholders(log, first, (int) count, entries);
      replay.sink().entries(rows.group(row), first, (int) count, entries, 0, entries.capacity());
    }
    return true;
  }

  /** Whether the window begins with the sectors of one batch that hold so much of its payload. */
  private boolean hasSectors(int payloadBytes) {
    ByteBuffer buffer = window.buffer();
    for (int number = 0; number * Sectors.PAYLOAD_BYTES < payloadBytes; number++) {
      int at = number * Sectors.SECTOR_BYTES;
      if (at >= window.bytes()
          || !isValid(at)
          || Sectors.number(buffer, at) != number
          || Sectors.sequence(buffer, at) != Sectors.sequence(buffer, 0)) {
        return false;
      }
    }
    return true;
  }

  private boolean isValid(int at) {
    return sectors.classify(window.file(), window.offset() + at, window.buffer(), at)
        == Sectors.Kind.VALID;
  }

  /** Whether the successor of a batch may begin at a place. */
  private static boolean isBehind(BatchRef batch, long segment, int offset) {
    return segment == batch.segment
        ? offset == batch.end()
        : segment == batch.segment + 1 && offset == 0;
  }
}
