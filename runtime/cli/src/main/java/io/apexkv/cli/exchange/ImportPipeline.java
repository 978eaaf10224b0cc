package io.apexkv.cli.exchange;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Transaction;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.ValueText;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Pipelines the writes of an import. Many writes are in flight, but never two for the same key,
 * because the client may reorder them. Not thread-safe.
 *
 * <p>The client does not retry a quorum keyspace write whose outcome is unknown. This class does:
 * the value is the same, and the key's next write waits.
 */
final class ImportPipeline {

  static final int MAX_PENDING = 2048;
  private static final int MAX_PENDING_BYTES = 2 << 20;
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  private record KeyInKeyspace(String keyspace, ByteBuffer key) {

    KeyInKeyspace(PortableEntry key) {
      this(key.keyspace(), ByteBuffer.wrap(key.key()));
    }
  }

  private record PendingWrite(String location, PortableEntry key, long beganNanos) {}

  private record CompletedWrite(PendingWrite write, Outcome outcome) {}

  private final BiConsumer<ClientRequest, Completion> client;
  private final Duration timeout;
  private final Runnable whileWaiting;
  private final Set<KeyInKeyspace> pending = new HashSet<>();
  private final BlockingQueue<CompletedWrite> completed = new LinkedBlockingQueue<>();
  private final List<PendingWrite> toRetry = new ArrayList<>();
  private long retryAtNanos;
  private long pendingBytes;
  private long written;

  /**
   * @param timeout how long one write is tried
   * @param whileWaiting runs often while the cluster is waited for
   */
  ImportPipeline(
      BiConsumer<ClientRequest, Completion> client, Duration timeout, Runnable whileWaiting) {
    this.client = client;
    this.timeout = timeout;
    this.whileWaiting = whileWaiting;
  }

  /**
   * Sends a valid key, blocking until the pipeline has capacity.
   *
   * @throws UserMistake if an earlier write has failed permanently
   */
  void add(String location, PortableEntry key) {
    KeyInKeyspace name = new KeyInKeyspace(key);
    while (!completed.isEmpty()
        || !toRetry.isEmpty()
        || pending.size() >= MAX_PENDING
        || pendingBytes >= MAX_PENDING_BYTES
        || pending.contains(name)) {
      awaitOne();
    }
    pending.add(name);
    pendingBytes += key.bytes();
    send(new PendingWrite(location, key, System.nanoTime()));
  }

  /** Waits until all writes are acknowledged; see {@link #add}. */
  void finish() {
    while (!pending.isEmpty()) {
      awaitOne();
    }
  }

  /** Writes that are acknowledged. */
  long written() {
    return written;
  }

  private void send(PendingWrite write) {
    client.accept(
        request(write.key()), outcome -> completed.add(new CompletedWrite(write, outcome)));
  }

  private static ClientRequest request(PortableEntry key) {
    Instant expiry = key.expiry();
    if (!key.keyspace().equals(KeyspaceSettings.DEFAULT_NAME)) {
      return ClientRequest.putIn(key.keyspace(), key.key(), key.value());
    }
    if (expiry == null) {
      return ClientRequest.put(key.key(), key.value());
    }
    Duration left =
        Duration.ofMillis(Math.max(1, expiry.toEpochMilli() - System.currentTimeMillis()));
    return ClientRequest.transact(new Transaction().put(key.key(), key.value(), left));
  }

  private void awaitOne() {
    if (!toRetry.isEmpty() && System.nanoTime() - retryAtNanos >= 0) {
      toRetry.forEach(this::send);
      toRetry.clear();
    }
    CompletedWrite next;
    try {
      next = completed.poll(RETRY_PAUSE.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new UserMistake(ExitCodes.FAILED, "the import was interrupted.", "Run it again.");
    }
    if (next != null) {
      switch (next.outcome()) {
        case Outcome.Failed failed -> retry(next.write(), failed.message());
        case Outcome.Unknown unknown -> retry(next.write(), unknown.message());
        default -> acknowledged(next.write().key());
      }
    }
    whileWaiting.run();
  }

  private void acknowledged(PortableEntry key) {
    pending.remove(new KeyInKeyspace(key));
    pendingBytes -= key.bytes();
    written++;
  }

  private void retry(PendingWrite write, String message) {
    long nowNanos = System.nanoTime();
    if (nowNanos - write.beganNanos() >= timeout.toNanos()) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "the import has stopped, because the key %s%s was not written within %d s: %s."
              .formatted(
                  ValueText.excerpt(write.key().key()),
                  write.location().isEmpty() ? "" : " of " + write.location(),
                  timeout.toSeconds(),
                  message),
          "Check the cluster with './apex status'. Then run the same import again.");
    }
    if (toRetry.isEmpty()) {
      retryAtNanos = nowNanos + RETRY_PAUSE.toNanos();
    }
    toRetry.add(write);
  }
}
