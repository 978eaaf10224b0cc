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

/** Many watchers of one key. They share ten clients, each with one stream, as in etcd's library. */
public final class WatcherCrowd implements AutoCloseable {

  private static final int CLIENTS = 10;
  private static final int VALUE_BYTES = 256;
  private static final ByteString KEY = ByteString.copyFromUtf8("/watched");

  private final List<StoreLink> links = new ArrayList<>();
  private final int watchers;

  /** Of the watchers that have not heard of the last step. */
  private final AtomicInteger missing = new AtomicInteger();

  private volatile CompletableFuture<Long> allHeardNanos = new CompletableFuture<>();
  private volatile ByteString expected = ByteString.EMPTY;
  private long writes;

  /** Returns when all watch. */
  public WatcherCrowd(Target store, int watchers) throws IOException {
    this.watchers = watchers;
    missing.set(watchers);
    WatchRequest watch =
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
            .build();
    for (int client = 0; client < CLIENTS; client++) {
      links.add(new StoreLink(store));
      StreamObserver<WatchRequest> stream =
          WatchGrpc.newStub(links.getLast().channel).watch(new Listener());
      for (int watcher = client; watcher < watchers; watcher += CLIENTS) {
        stream.onNext(watch);
      }
    }
    links.add(new StoreLink(store)); // the writer's
    awaitAll();
  }

  /** Writes the key once. Returns the time from the request until the last watcher has it. */
  public double millis() throws IOException {
    expected = StoreLink.value(++writes, VALUE_BYTES);
    allHeardNanos = new CompletableFuture<>();
    missing.set(watchers);
    long beganNanos = System.nanoTime();
    links.getLast().put(KEY, expected);
    return (awaitAll() - beganNanos) / 1e6;
  }

  private long awaitAll() throws IOException {
    try {
      return allHeardNanos.orTimeout(StoreLink.PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException failed) {
      throw new IOException(missing + " watchers got no answer: " + failed.getCause(), failed);
    }
  }

  @Override
  public void close() {
    links.forEach(StoreLink::close);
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
        allHeardNanos.complete(System.nanoTime());
      }
    }

    @Override
    public void onError(Throwable failed) {
      allHeardNanos.completeExceptionally(failed);
    }

    @Override
    public void onCompleted() {
      onError(new IOException("a stream has ended"));
    }
  }
}
