package io.apexkv.bench.etcd;

import com.google.protobuf.ByteString;
import io.apexkv.bench.load.Target;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Measures watch fan-out on one key. The watchers share ten clients, each with one stream, as in
 * etcd's client library.
 */
public final class WatchFanOut implements AutoCloseable {

  private static final int CLIENTS = 10;
  private static final int VALUE_BYTES = 256;
  private static final ByteString KEY = ByteString.copyFromUtf8("/watched");

  private final List<EtcdConnection> links = new ArrayList<>();
  private final int watchers;

  /** The number of watchers that have not yet received the expected response. */
  private final AtomicInteger missing = new AtomicInteger();

  private volatile CompletableFuture<Long> allReceivedNanos = new CompletableFuture<>();
  private volatile ByteString expected = ByteString.EMPTY;
  private long writes;

  /** Returns when all watches are created. */
  public WatchFanOut(Target store, int watchers) throws IOException {
    this.watchers = watchers;
    missing.set(watchers);
    WatchRequest watch =
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
            .build();
    for (int client = 0; client < CLIENTS; client++) {
      links.add(new EtcdConnection(store));
      StreamObserver<WatchRequest> stream =
          WatchGrpc.newStub(links.getLast().channel).watch(new Listener());
      for (int watcher = client; watcher < watchers; watcher += CLIENTS) {
        stream.onNext(watch);
      }
    }
    links.add(new EtcdConnection(store)); // the writer's connection
    awaitAll();
  }

  /** Writes the key once. Returns the time from the request until the last watcher has it. */
  public double millis() throws IOException {
    expected = EtcdConnection.value(++writes, VALUE_BYTES);
    allReceivedNanos = new CompletableFuture<>();
    missing.set(watchers);
    long beganNanos = System.nanoTime();
    links.getLast().put(KEY, expected);
    return (awaitAll() - beganNanos) / 1e6;
  }

  private long awaitAll() throws IOException {
    try {
      return allReceivedNanos.orTimeout(EtcdConnection.TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException failed) {
      throw new IOException(missing + " watchers got no answer: " + failed.getCause(), failed);
    }
  }

  @Override
  public void close() {
    links.forEach(EtcdConnection::close);
  }

  private final class Listener implements StreamObserver<WatchResponse> {

    @Override
    public void onNext(WatchResponse answer) {
      boolean isExpected =
          answer.getEventsCount() == 1
              ? answer.getEvents(0).getKv().getValue().equals(expected)
              : answer.getCreated() && !answer.getCanceled();
      if (!isExpected) {
        onError(new IOException("a watch was cancelled, or got a wrong event"));
      } else if (missing.decrementAndGet() == 0) {
        allReceivedNanos.complete(System.nanoTime());
      }
    }

    @Override
    public void onError(Throwable failed) {
      allReceivedNanos.completeExceptionally(failed);
    }

    @Override
    public void onCompleted() {
      onError(new IOException("a stream has ended"));
    }
  }
}
