package io.apexkv.kernel.backup;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * The captured changes that one backup has not fetched yet, as a queue of bytes. Each record is
 * {@code kind u8, group u16, version u64}, and an {@link #ITEM} continues with its item.
 */
public final class ChangeStream {
  /** The entry of this version has written an item, or a tombstone. */
  static final byte ITEM = 0;

  /** All changes of the group up to this version precede this record. */
  static final byte APPLIED = 1;

  /** The group's capture has ended, because its replica was replaced or its versions jumped. */
  static final byte LOST = 2;

  static final int GROUP_AT = 1;
  static final int VERSION_AT = 3;
  static final int HEADER_BYTES = 11;

  /** The limit of the backlog: 256 MiB in a real node. */
  static final int MAX_CHUNKS = 64;

  private final Memory memory;
  private final Knobs knobs;
  private final ArrayDeque<ByteBuffer> chunks = new ArrayDeque<>();
  private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);

  /** The offset of the backlog in the first chunk. */
  private int start;

  private int backlogBytes;
  private boolean isClosed;

  public ChangeStream(Memory memory, Knobs knobs) {
    this.knobs = knobs;
    this.memory = memory;
  }

  public void addItem(long group, long version, ByteBuffer buffer, int item, int length) {
    addHeader(ITEM, group, version);
    add(buffer, item, length);
  }

  public void addApplied(long group, long version) {
    addHeader(APPLIED, group, version);
  }

  public void addLost(long group) {
    addHeader(LOST, group, 0);
  }

  private void addHeader(byte kind, long group, long version) {
    header.put(0, kind).putShort(GROUP_AT, (short) group).putLong(VERSION_AT, version);
    add(header, 0, HEADER_BYTES);
  }

  /** Entries never wait for a backup, so a full stream closes instead. */
  private void add(ByteBuffer source, int offset, int length) {
    int chunkBytes = memory.chunkBytes();
    if (start + backlogBytes + length > MAX_CHUNKS * chunkBytes
        || !knobs.allows(Knob.BACKUP_BACKLOG_BYTES, backlogBytes + length - 1)) {
      close();
    }
    for (int done = 0; done < length && !isClosed; ) {
      int end = (start + backlogBytes) % chunkBytes;
      if (end == 0) {
        chunks.addLast(memory.takeTemporary());
      }
      int bytes = Math.min(length - done, chunkBytes - end);
      Bytes.copy(source, offset + done, chunks.getLast(), end, bytes);
      done += bytes;
      backlogBytes += bytes;
    }
    checkChunks();
  }

  private void checkChunks() {
    int needed = backlogBytes == 0 ? 0 : Math.ceilDiv(start + backlogBytes, memory.chunkBytes());
    Check.that(chunks.size() == needed, "a stream holds just the chunks of its backlog", needed);
  }

  public int backlogBytes() {
    return backlogBytes;
  }

  /** Moves the oldest bytes of the backlog into a buffer. They may end within a record. */
  public void take(ByteBuffer target, int offset, int length) {
    for (int done = 0; done < length; ) {
      int bytes = Math.min(length - done, memory.chunkBytes() - start);
      Bytes.copy(chunks.getFirst(), start, target, offset + done, bytes);
      done += bytes;
      start += bytes;
      backlogBytes -= bytes;
      if (start == memory.chunkBytes() || backlogBytes == 0) {
        memory.giveTemporary(chunks.removeFirst());
        start = 0;
      }
    }
    checkChunks();
  }

  public boolean isClosed() {
    return isClosed;
  }

  /** Frees the backlog, and ignores all later records. */
  public void close() {
    isClosed = true;
    backlogBytes = 0;
    while (!chunks.isEmpty()) {
      memory.giveTemporary(chunks.removeFirst());
    }
  }
}
