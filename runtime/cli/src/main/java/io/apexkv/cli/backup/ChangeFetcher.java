package io.apexkv.cli.backup;

import io.apexkv.admin.NodeConnection;
import io.apexkv.cli.backup.BackupSources.SourceFailed;
import io.apexkv.kernel.backup.ChangeStreamReader;
import io.apexkv.kernel.backup.ChangeStreamReader.Capture;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** Drains one node's change stream on a thread of its own, while the snapshots are copied. */
final class ChangeFetcher implements Closeable {
  private static final Duration POLL_PAUSE = Duration.ofMillis(5);

  /** After a piece of this size, the next one is fetched at once. */
  private static final int LARGE_PIECE_BYTES = 256 << 10;

  /** Guards all fields and captures. It is fair, because the thread may never pause. */
  private final ReentrantLock lock = new ReentrantLock(true);

  private final String address;
  private final NodeConnection node;
  private final ChangeStreamReader reader = new ChangeStreamReader();
  private boolean isStarted;
  private volatile @Nullable String endReason;
  private volatile @Nullable IOException diskFailure;

  ChangeFetcher(String address, NodeConnection node) {
    this.address = address;
    this.node = node;
  }

  String address() {
    return address;
  }

  /** Why the stream has ended; null while it runs. */
  @Nullable
  String endReason() throws IOException {
    String reason = endReason;
    IOException failure = diskFailure;
    if (failure != null) {
      throw failure;
    }
    return reason;
  }

  /** Starts to capture a group. The listener runs on the fetcher's thread. */
  Capture capture(int group, long minVersion, ChangeStreamReader.Listener listener)
      throws SourceFailed {
    lock.lock();
    try {
      NodeConnection.AnswerFrame answer =
          node.ask(ClientCommand.CAPTURE_CHANGES, group, minVersion);
      if (answer.code() != ClientAnswer.INDEX) {
        throw new SourceFailed(answer.message());
      }
      if (!isStarted) {
        isStarted = true;
        Thread.ofPlatform().daemon().name("backup-changes").start(this::drain);
      }
      return reader.begin(group, answer.payload().getLong(), listener);
    } catch (IOException failed) {
      end(String.valueOf(failed.getMessage()));
      throw new SourceFailed(String.valueOf(failed.getMessage()));
    } finally {
      lock.unlock();
    }
  }

  /** Reads the state of a capture. */
  <T> T read(Supplier<T> getter) {
    lock.lock();
    try {
      return getter.get();
    } finally {
      lock.unlock();
    }
  }

  private void drain() {
    while (endReason == null) {
      if (fetch() < LARGE_PIECE_BYTES) {
        LockSupport.parkNanos(POLL_PAUSE.toNanos());
      }
    }
  }

  /** Returns the size of the piece. */
  private int fetch() {
    lock.lock();
    try {
      NodeConnection.AnswerFrame answer = node.ask(ClientCommand.FETCH_CHANGES);
      if (answer.code() == ClientAnswer.PIECE) {
        reader.accept(answer.payload());
        return answer.payload().limit();
      }
      end(
          answer.code() == ClientAnswer.NOT_FOUND
              ? "keys change faster than this command fetches them"
              : answer.message());
    } catch (UncheckedIOException failed) {
      diskFailure = failed.getCause();
      end("its changes could not be stored");
    } catch (IOException failed) {
      end(String.valueOf(failed.getMessage()));
    } finally {
      lock.unlock();
    }
    return 0;
  }

  /** Ends all captures. No listener runs after this call. */
  void end(String reason) {
    lock.lock();
    try {
      endReason = Objects.requireNonNullElse(endReason, reason);
      reader.close();
      BackupSources.discard(node);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    end("the backup has ended");
  }
}
