package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.string;

import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ChangeRow;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.WatchFrames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** One watch of group 1, with previous values, on a connection of its own. */
final class MiniWatch {
  static final long NOW = -1;
  static final int PLENTY = WatchFrames.MOST_CREDIT_BYTES;

  final MiniClient client;

  /** Of the changes that {@link #news} has told. */
  final List<Long> versions = new ArrayList<>();

  long complete;
  int receivedBytes;

  private final MiniCluster cluster;
  private final int sequence;
  private final ByteBuffer rows = ByteBuffer.allocate(1 << 20);

  /** A key that ends with a star is a prefix. */
  MiniWatch(
      MiniCluster cluster, MiniServer server, long connection, String key, long after, int credit) {
    this(cluster, server, connection, payload(key, after, credit));
  }

  MiniWatch(MiniCluster cluster, MiniServer server, long connection, Payload watch) {
    this.cluster = cluster;
    client = new MiniClient(cluster, server, connection);
    sequence = client.send(ClientCommand.WATCH, watch);
  }

  /** The watch of a lock waiter, from now on. */
  static Payload ofTicket(String lock, long token) {
    int options = WatchFrames.PREVIOUS | WatchFrames.FROM_NOW | WatchFrames.TICKET;
    return new Payload().u64(1).u64(0).u32(PLENTY).u8(options).string(lock).u64(token);
  }

  static Payload payload(String key, long after, int credit) {
    int options =
        WatchFrames.PREVIOUS
            | (key.endsWith("*") ? WatchFrames.PREFIX : 0)
            | (after == NOW ? WatchFrames.FROM_NOW : 0);
    Payload head = new Payload().u64(1).u64(Math.max(0, after)).u32(credit);
    return head.u8(options).string(key.replace("*", ""));
  }

  void more(int credit) {
    client.send(ClientCommand.WATCH_MORE, new Payload().u32(sequence).u32(credit));
  }

  void unwatch() {
    client.send(ClientCommand.UNWATCH, new Payload().u32(sequence));
  }

  /**
   * What comes within 100 ms: {@code a=2<1} (a PUT, with the previous value), {@code DELETED a<2}.
   */
  String news() {
    cluster.run(100);
    List<String> news = new ArrayList<>();
    while (client.hasAnswer()) {
      ByteBuffer frame = client.frame();
      int payload = ClientFrame.HEADER_BYTES;
      switch (ClientFrame.command(frame, 0)) {
        case ClientAnswer.CHANGES -> {
          complete = frame.getLong(payload + WatchFrames.COMPLETE);
          receivedBytes += frame.position(payload + WatchFrames.HEAD_BYTES).remaining();
          takeRows(rows.put(frame).flip(), news);
          rows.compact();
        }
        case ClientAnswer.HISTORY_GONE ->
            news.add("GONE " + frame.getLong(payload + WatchFrames.FLOOR));
        default -> news.add(MiniClient.text(frame));
      }
    }
    return String.join("; ", news);
  }

  private void takeRows(ByteBuffer from, List<String> news) {
    while (hasRow(from)) {
      versions.add(from.getLong());
      int kind = from.get();
      String key = string(from);
      String value = string(from);
      boolean wasPresent = from.getLong() != 0;
      String previous = string(from);
      String removal = kind == ChangeRow.EXPIRED ? "EXPIRED " : "DELETED ";
      news.add(
          (kind == ChangeRow.PUT ? key + "=" + value : removal + key)
              + (wasPresent ? "<" + previous : ""));
    }
  }

  private static boolean hasRow(ByteBuffer from) {
    int at = from.position();
    for (int before : new int[] {ChangeRow.KEY_LENGTH, 0, 8}) {
      at += before + 4;
      at += at <= from.limit() ? from.getInt(at - 4) : 0;
    }
    return at <= from.limit();
  }
}
