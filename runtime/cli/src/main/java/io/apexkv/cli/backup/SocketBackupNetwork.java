package io.apexkv.cli.backup;

import io.apexkv.admin.ClusterClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.DescriptionCodec;
import io.apexkv.kernel.backup.client.BackupNetwork;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Connection;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A backup's network and clock. Each connection blocks on a thread of its own, and all callbacks
 * run on the thread that calls {@link #runNext}.
 */
final class SocketBackupNetwork implements BackupNetwork {
  private final ClusterClient cluster;
  private final BlockingQueue<Runnable> callbacks = new LinkedBlockingQueue<>();

  SocketBackupNetwork(ClusterClient cluster) {
    this.cluster = cluster;
  }

  /** Waits for the next callback, and runs it. */
  void runNext() throws InterruptedIOException {
    try {
      callbacks.take().run();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the backup was interrupted");
    }
  }

  @Override
  public long nowNanos() {
    return System.nanoTime();
  }

  @Override
  public void after(long delayNanos, Runnable action) {
    CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS, callbacks::add)
        .execute(action);
  }

  /** They begin with the node that has answered last. */
  @Override
  public List<String> addresses() {
    List<String> all = new ArrayList<>(cluster.addresses());
    Collections.rotate(all, -Math.max(0, all.indexOf(cluster.address())));
    return all;
  }

  @Override
  public @Nullable List<String> leadersIn(ByteBuffer payload, String describingAddress) {
    ClusterDescription description = DescriptionCodec.decode(payload, 0, payload.limit());
    if (description == null) {
      return null;
    }
    cluster.useMembers(description);
    return description.members().stream()
        .filter(member -> description.groups().stream().anyMatch(g -> g.leader() == member.node()))
        .map(member -> member.node() == description.node() ? describingAddress : member.address())
        .toList();
  }

  @Override
  public Connection connect(String address) {
    return new BlockingConnection(address);
  }

  private final class BlockingConnection implements Connection {
    private final String address;
    private final ExecutorService thread =
        Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("backup").factory());

    // Only that thread uses these.
    private @Nullable NodeConnection node;
    private @Nullable Response failure;

    BlockingConnection(String address) {
      this.address = address;
    }

    @Override
    public void ask(int command, Consumer<Response> then, long... fields) {
      var response = CompletableFuture.supplyAsync(() -> call(command, fields), thread);
      var _ = response.whenComplete((_, _) -> callbacks.add(() -> then.accept(response.join())));
    }

    /** A failure is final, because a late response would be taken for the next request's. */
    private Response call(int command, long[] fields) {
      if (failure == null) {
        try {
          node = node == null ? cluster.connect(address) : node;
          NodeConnection.AnswerFrame answer = node.ask(command, fields);
          return new Response(answer.code(), answer.payload(), answer.message());
        } catch (IOException failed) {
          int code = node == null ? Response.UNREACHABLE : Response.LOST;
          failure = Response.none(code, String.valueOf(failed.getMessage()));
        }
      }
      return failure;
    }

    @Override
    public void close() {
      thread.execute(
          () -> {
            try (NodeConnection _ = node) {
              node = null;
            } catch (IOException broken) {
              // It is not used again.
            }
          });
      thread.shutdown();
    }
  }
}
