package io.apexkv.kernel.node;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileContent;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.kit.BareHost;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.RevisionAnswer;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * A kernel and a host that allocates nothing once it is warm, so that whatever is allocated is the
 * kernel's. Its disk keeps the superblock alone: it can't be restarted.
 */
final class QuietNode extends BareHost {

  private static final int INBOX_BYTES = 1 << 22;

  final int node;
  final Kernel kernel;

  /** Answers to clients so far, and the command of the last one. */
  long replies;

  int lastAnswer;

  /** Answers to clients so far, by their code. */
  final long[] answers = new long[256];

  /** The last session that was opened. */
  long session;

  /** That of the last answer, if it came from a keyspace with history. */
  long lastNumber;

  private final QuietNode[] nodes;
  private final ByteBuffer superblock;

  /** Frames that arrive next, and how many bytes of them, from each node. */
  private final ByteBuffer[] inboxes;

  private final int[] arriving;

  /** Frames that arrive after those: two sets of buffers that change places. */
  private final ByteBuffer[] later;

  private final int[] arrivingLater;

  private final LongQueue tickets = new LongQueue();
  private final LongQueue lengths = new LongQueue();
  private final ArrayDeque<ByteBuffer> buffers = new ArrayDeque<>();

  private static final ByteBuffer NONE = ByteBuffer.allocate(0);

  QuietNode(QuietNode[] nodes, Config config) {
    this.nodes = nodes;
    node = config.node();
    int count = config.members().size() + 1;
    inboxes = new ByteBuffer[count];
    later = new ByteBuffer[count];
    arriving = new int[count];
    arrivingLater = new int[count];
    for (int i = 0; i < count; i++) {
      inboxes[i] = ByteBuffer.allocate(INBOX_BYTES);
      later[i] = ByteBuffer.allocate(INBOX_BYTES);
    }
    superblock = ByteBuffer.wrap(Configs.superblock(config));
    kernel = new Kernel(config, node, this, EngineFactory.MEMORY);
  }

  static Config config(int node, Memory memory, long keptLogBytes) {
    Limits limits =
        Configs.SMALL
            .but()
            .maxValueBytes(1 << 10)
            .walSegmentBytes((int) Math.min(1 << 29, 4 * keptLogBytes))
            .logBudgetBytes(1L << 40)
            .keptLogBytes(keptLogBytes)
            .connectionBytes(1 << 20)
            .sessionWindow(256)
            .sessions(10)
            .build();
    return Configs.of(node, 3, 1, limits, memory);
  }

  /** Sets the time, and delivers what others sent and the disk did before. */
  void deliver(long now) {
    kernel.time(now, now / MiniCluster.MILLI);
    for (int peer = 1; peer < nodes.length; peer++) {
      ByteBuffer inbox = inboxes[peer];
      for (int at = 0; at < arriving[peer]; at += inbox.getInt(at)) {
        kernel.message(now, peer, inbox, at, inbox.getInt(at));
      }
      if (arriving[peer] > 0) {
        nodes[peer].kernel.sendSpace(now, node, arriving[peer]);
      }
    }
    for (int left = tickets.size(); left > 0; left--) {
      ByteBuffer buffer = buffers.remove();
      boolean none = buffer.capacity() == 0;
      kernel.diskDone(
          now,
          tickets.removeFirst(),
          DiskStatus.OK,
          none ? null : buffer,
          (int) lengths.removeFirst());
    }
  }

  /** After all have flushed: what was sent comes next. */
  void turn() {
    for (int peer = 1; peer < nodes.length; peer++) {
      ByteBuffer arrived = inboxes[peer];
      inboxes[peer] = later[peer];
      arriving[peer] = arrivingLater[peer];
      later[peer] = arrived;
      arrivingLater[peer] = 0;
    }
  }

  @Override
  public void send(int peer, ByteBuffer frames, int offset, int length) {
    QuietNode to = nodes[peer];
    to.later[node].put(to.arrivingLater[node], frames, offset, length);
    to.arrivingLater[node] += length;
  }

  @Override
  public void reply(long connection, ByteBuffer frame, int offset, int length) {
    replies++;
    lastAnswer = frame.get(offset + 4);
    answers[lastAnswer & 0xFF]++;
    if (length >= ClientFrame.HEADER_BYTES + RevisionAnswer.MARKS_AT) {
      lastNumber = frame.getLong(offset + ClientFrame.HEADER_BYTES + RevisionAnswer.NUMBER_AT);
    }
    if (lastAnswer == ClientAnswer.SESSION) {
      session = frame.getLong(offset + ClientFrame.HEADER_BYTES);
    }
  }

  private void done(long ticket, @Nullable ByteBuffer buffer, int length) {
    tickets.addLast(ticket);
    lengths.addLast(length);
    buffers.add(buffer == null ? NONE : buffer);
  }

  @Override
  public void diskCreate(long ticket, FileId file, long sizeBytes, FileContent content) {
    done(ticket, null, 0);
  }

  @Override
  public void diskWrite(
      long ticket,
      FileId file,
      long fileOffset,
      ByteBuffer buffer,
      int offset,
      int length,
      boolean durable) {
    if (file.kind() == FileId.Kind.SUPERBLOCK) {
      superblock.put((int) fileOffset, buffer, offset, length);
    }
    done(ticket, buffer, length);
  }

  @Override
  public void diskRead(
      long ticket, FileId file, long fileOffset, ByteBuffer buffer, int offset, int length) {
    if (file.kind() != FileId.Kind.SUPERBLOCK) {
      throw new AssertionError("the log is not kept");
    }
    buffer.put(offset, superblock, (int) fileOffset, length);
    done(ticket, buffer, length);
  }

  @Override
  public void diskSync(long ticket, FileId file) {
    done(ticket, null, 0);
  }

  @Override
  public void diskDelete(long ticket, FileId file) {
    done(ticket, null, 0);
  }

  @Override
  public void diskList(long ticket, ByteBuffer buffer, int offset, int length) {
    buffer.putLong(offset, (long) FileId.Kind.SUPERBLOCK.code() << 56);
    buffer.putLong(offset + 8, 0);
    buffer.putLong(offset + 16, Superblock.FILE_BYTES);
    done(ticket, buffer, LIST_ROW_BYTES);
  }

  @Override
  public void trace(Trace event, long group, long first, long second) {}
}
