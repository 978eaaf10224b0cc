package io.apexkv.kernel.clients;

import io.apexkv.kernel.Memory;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import java.nio.ByteBuffer;

/**
 * The way back for answers to requests that peers forwarded. What finds no room is kept in order,
 * one chunk of memory for each peer, until there is: an answer that was lost would be waited for,
 * and those behind it would overtake it.
 */
public final class ForwardAnswers {

  /** How long after a flush in which something was left another one is wanted. */
  private static final long RETRY_NANOS = 1_000_000;

  /** Receives the answers to requests that this node has sent to itself. */
  public interface Loopback {
    void answered(int node, long number, ByteBuffer frame, int offset, int length);
  }

  private final ForwardLink link;
  private final Memory memory;
  private final LongMap<AnswerBacklog> backlogs = new LongMap<>();
  private Loopback loopback = (_, _, _, _, _) -> {};

  /** The space that is kept for the answers to reads that cannot be repeated, of all peers. */
  private int promisedBytes;

  public ForwardAnswers(ForwardLink link, Memory memory) {
    this.link = link;
    this.memory = memory;
  }

  public void onLoopback(Loopback receiver) {
    loopback = receiver;
  }

  /** Sends an answer now or later; lost if the peer is gone, or if its backlog is full. */
  void send(int peer, long forward, ByteBuffer frame, int offset, int length) {
    if (peer == link.node()) {
      loopback.answered(peer, forward, frame, offset, length);
      return;
    }
    AnswerBacklog backlog = backlogs.get(peer);
    boolean waits = backlog != null && !backlog.isEmpty();
    if (!waits && link.forwardAnswer(peer, forward, frame, offset, length)) {
      return;
    }
    if (link.isConnected(peer)) {
      if (backlog == null) {
        backlog = new AnswerBacklog(memory);
        backlogs.put(peer, backlog);
      }
      backlog.add(forward, frame, offset, length);
    }
  }

  /**
   * Whether a large answer can be sent or kept. A quarter of each backlog is left to small ones,
   * among them the refusals that are sent in place of large ones. Promised answers get half of that
   * quarter, and what they need beyond it.
   */
  boolean hasRoom(int peer, int bytes) {
    AnswerBacklog backlog = backlogs.get(peer);
    if (backlog == null || backlog.isEmpty()) {
      return peer == link.node()
          || link.hasRoom(peer, bytes)
          || bytes <= memory.chunkBytes() / 4 * 3;
    }
    int excessBytes = Math.max(0, promisedBytes - memory.chunkBytes() / 8);
    return backlog.usedBytes() + excessBytes + bytes <= memory.chunkBytes() / 4 * 3;
  }

  /** Whether one more answer of this size will surely be kept. */
  boolean mayPromise(int peer, int bytes) {
    return promisedBytes <= memory.chunkBytes() / 8 && hasRoom(peer, promisedBytes + bytes);
  }

  void promise(int bytes) {
    promisedBytes += bytes;
    Check.that(promisedBytes >= 0, "only promised room is given back", promisedBytes);
  }

  /** Sends what was kept, as far as there is room. */
  public void flush() {
    for (int i = backlogs.first(); i >= 0; i = backlogs.next(i)) {
      backlogs.valueAt(i).sendTo(link, (int) backlogs.keyAt(i));
    }
  }

  /** The connection is gone, and with it whoever waits for what was kept. */
  public void peerDown(int peer) {
    AnswerBacklog backlog = backlogs.get(peer);
    if (backlog != null) {
      backlog.clear();
    }
  }

  /** Whether nothing is kept. */
  public boolean isIdle() {
    for (int i = backlogs.first(); i >= 0; i = backlogs.next(i)) {
      if (!backlogs.valueAt(i).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  /** When {@link #flush} is wanted, if the last one was at this time. */
  public long nextDeadlineNanos(long flushedNanos) {
    return isIdle() ? Long.MAX_VALUE : flushedNanos + RETRY_NANOS;
  }

  public void audit() {
    for (int i = backlogs.first(); i >= 0; i = backlogs.next(i)) {
      backlogs.valueAt(i).audit();
    }
  }
}
