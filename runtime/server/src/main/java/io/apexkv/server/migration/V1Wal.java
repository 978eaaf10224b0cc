package io.apexkv.server.migration;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.offline.StoppedFiles;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** The write-ahead log (WAL) of one disk format 1 directory, fully read and verified. */
final class V1Wal {

  private static final int ENTRIES = 1;
  private static final int HARD_STATE = 2;
  private static final int TRUNCATE = 3;
  private static final int GROUP_HEAD = 4;

  /** In the body of a GROUP_HEAD; the last term follows. */
  private static final int HEAD_LAST_INDEX_AT = 32;

  private final StoppedFiles files;
  private final V1Superblock superblock;
  private final List<V1GroupLog> groups;
  private long bytes;

  private V1Wal(StoppedFiles files, V1Superblock superblock) {
    this.files = files;
    this.superblock = superblock;
    groups = Stream.generate(V1GroupLog::new).limit(superblock.groups()).toList();
  }

  /**
   * Reads and verifies every byte.
   *
   * @param progress receives the number of bytes read so far
   */
  static V1Wal read(StoppedFiles files, V1Superblock superblock, LongConsumer progress)
      throws V1CorruptionException {
    V1Wal log = new V1Wal(files, superblock);
    log.follow(entry -> {}, progress).requireEnd();
    return log;
  }

  /**
   * Reads the log again, and gives every entry in the order in which the node wrote it: also those
   * that it truncated later.
   */
  void replay(Consumer<V1Entry> entries, LongConsumer progress) throws V1CorruptionException {
    V1Wal again = new V1Wal(files, superblock);
    again.follow(entries, progress);
    if (again.bytes != bytes) {
      throw new V1CorruptionException("the log has changed while it was read");
    }
  }

  Path directory() {
    return files.directory();
  }

  V1Superblock superblock() {
    return superblock;
  }

  /** How much of the segments is used. */
  long bytes() {
    return bytes;
  }

  /** The log of a group, from 1. */
  V1GroupLog group(int group) {
    return groups.get(group - 1);
  }

  boolean isEmpty() {
    return groups.stream().allMatch(group -> group.lastIndex() == 0);
  }

  private V1BatchReader follow(Consumer<V1Entry> entries, LongConsumer progress)
      throws V1CorruptionException {
    V1BatchReader batches = new V1BatchReader(files, superblock);
    for (ByteBuffer records = batches.next(); records != null; records = batches.next()) {
      while (records.hasRemaining()) {
        String problem;
        try {
          problem = takeRecord(records, entries);
        } catch (BufferUnderflowException | IndexOutOfBoundsException tooShort) {
          problem = "a record with a wrong length or group";
        }
        if (problem != null) {
          throw batches.contradiction(problem);
        }
      }
      bytes = batches.doneBytes();
      progress.accept(bytes);
    }
    return batches;
  }

  /** Returns what contradicts the log before the record, or null. */
  private @Nullable String takeRecord(ByteBuffer records, Consumer<V1Entry> entries) {
    int type = records.getInt() >>> 24;
    int bodyBytes = records.getInt();
    int group = Math.clamp(records.getLong(), 0, Integer.MAX_VALUE);
    V1GroupLog log = group(group);
    ByteBuffer body = V1Entry.takeBytes(records, bodyBytes);
    boolean fits =
        switch (type) {
          case ENTRIES -> append(group, body, entries);
          case HARD_STATE -> true; // votes do not matter: this cluster elects nobody any more
          case TRUNCATE -> log.truncate(body.getLong());
          case GROUP_HEAD ->
              body.getLong(HEAD_LAST_INDEX_AT) == log.lastIndex()
                  && body.getLong(HEAD_LAST_INDEX_AT + Long.BYTES) == log.lastTerm();
          default -> false;
        };
    return fits ? null : "a record that does not fit the log of group " + group;
  }

  private boolean append(int group, ByteBuffer body, Consumer<V1Entry> entries) {
    long firstIndex = body.getLong();
    int count = body.getInt();
    body.getInt(); // zero
    for (int i = 0; i < count; i++) {
      V1Entry entry = V1Entry.take(body, group, firstIndex + i);
      if (!group(group).append(entry) || !V1StateMachine.knows(entry)) {
        return false;
      }
      entries.accept(entry);
    }
    return !body.hasRemaining();
  }
}
