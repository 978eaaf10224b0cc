package io.apexkv.http;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.Placement;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/**
 * Small linearizable reads that the own node forwards to a group's leader. A node answers those in
 * order, so each has a connection to itself: a group without a leader must not delay the others.
 */
final class LeaderProbes implements AutoCloseable {

  static final int MAX_CONNECTIONS = 8;

  private static final long RETRY_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long PAUSE_NANOS = Duration.ofMillis(50).toNanos();

  private final AdminClient own;
  private final Map<Long, GroupProbes> groups = new ConcurrentHashMap<>();
  private final Semaphore places = new Semaphore(MAX_CONNECTIONS, true);
  private final Deque<NodeConnection> idle = new ConcurrentLinkedDeque<>();
  private volatile boolean isClosed;

  LeaderProbes(AdminClient own) {
    this.own = own;
  }

  /** Waits for a probe that starts after this call. Returns its error; empty if it succeeded. */
  Optional<String> probe(Placement placement, long group) {
    return groups.computeIfAbsent(group, _ -> new GroupProbes(placement, group)).next().join();
  }

  /** A group has one probe in flight. Callers that arrive meanwhile share the next one. */
  private final class GroupProbes {

    /** The payload of a GET. READ_INDEX would append a log entry if any key has a TTL. */
    private final ByteBuffer key = ByteBuffer.allocate(12).putInt(0, Long.BYTES);

    private CompletableFuture<Optional<String>> last =
        CompletableFuture.completedFuture(Optional.empty());
    private boolean hasLastStarted = true;

    GroupProbes(Placement placement, long group) {
      long number = Long.MIN_VALUE; // an unlikely key
      do {
        key.putLong(Integer.BYTES, number++);
      } while (placement.groupOf(key, Integer.BYTES, Long.BYTES) != group);
    }

    /** A probe has its own thread, so that one caller's interrupt does not fail the others. */
    synchronized CompletableFuture<Optional<String>> next() {
      if (hasLastStarted) {
        hasLastStarted = false;
        last = last.handleAsync((_, _) -> run(), Thread::startVirtualThread);
      }
      return last;
    }

    private Optional<String> run() {
      places.acquireUninterruptibly();
      try {
        synchronized (this) {
          hasLastStarted = true;
        }
        long beganNanos = System.nanoTime();
        String error = get(key);
        while (error != null && !isClosed && System.nanoTime() - beganNanos < RETRY_NANOS) {
          LockSupport.parkNanos(PAUSE_NANOS);
          error = get(key);
        }
        return Optional.ofNullable(error);
      } finally {
        places.release();
      }
    }
  }

  /** Returns the error, or null if the leader has answered. */
  private @Nullable String get(ByteBuffer key) {
    NodeConnection connection = idle.pollFirst();
    try {
      connection = connection == null ? own.connect() : connection;
      NodeConnection.AnswerFrame answer = connection.ask(ClientCommand.GET, key);
      idle.addFirst(connection);
      boolean isError = answer.code() == ClientAnswer.ERROR;
      return isError && !ErrorCause.DATA_LOST.matches(answer.message()) ? answer.message() : null;
    } catch (IOException failed) {
      close(connection);
      return ErrorWord.RECOVERING + ": this node does not answer";
    } finally {
      if (isClosed) {
        close();
      }
    }
  }

  @Override
  public void close() {
    isClosed = true;
    while (!idle.isEmpty()) {
      close(idle.pollFirst());
    }
  }

  private static void close(@Nullable NodeConnection connection) {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (IOException ignored) {
      // Nothing was left to send.
    }
  }
}
