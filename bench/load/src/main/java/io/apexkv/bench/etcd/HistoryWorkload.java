package io.apexkv.bench.etcd;

import com.google.protobuf.ByteString;
import io.apexkv.bench.load.Target;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** A workload that writes many MVCC versions of a few keys to a new keyspace, and verifies them. */
public final class HistoryWorkload implements AutoCloseable {

  public static final int VALUE_BYTES = 16 << 10;

  private static final String PREFIX = "/history/";
  private static final int KEYS = 1000;
  private static final int WRITERS = 32;
  private static final int FIRST_REVISION = 2;
  private static final int READS = 1000;
  private static final int WATCHED = 20_000;
  private static final int WRITES_IN_A_GIB = (1 << 30) / VALUE_BYTES;

  private final EtcdConnection link;

  /** By revision: the number of its write, which gives the key and the value. */
  private final int[] writeOf;

  private int written;

  public HistoryWorkload(Target store, int writes) throws IOException {
    link = new EtcdConnection(store);
    writeOf = new int[FIRST_REVISION + writes];
  }

  /** Performs the next {@code count} writes, and returns the rate. */
  public double writesPerSecond(int count, Consumer<String> progress) throws IOException {
    int first = written;
    written += count;
    return ParallelCalls.perSecond(
        WRITERS,
        count,
        i -> {
          int write = first + i;
          if (write % WRITES_IN_A_GIB == 0) {
            progress.accept("writing GiB " + (write / WRITES_IN_A_GIB + 1));
          }
          writeOf[(int) link.put(key(write), EtcdConnection.value(write, VALUE_BYTES))] = write;
        });
  }

  /** Waits for the endpoint, which after an outage serves only once a leader has sent the users. */
  public void awaitEndpoint(long timeoutNanos, Consumer<String> progress)
      throws IOException, InterruptedException {
    long beganNanos = System.nanoTime();
    while (true) {
      try {
        link.call(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(key(0)).build());
        return;
      } catch (IOException refused) {
        if (System.nanoTime() - beganNanos > timeoutNanos) {
          throw refused;
        }
        progress.accept("waiting for the endpoint");
        TimeUnit.SECONDS.sleep(1);
      }
    }
  }

  /** Reads at revisions all over the history, one at a time. Returns the mean time. */
  public double pastReadMillis() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    return 1000
        / ParallelCalls.perSecond(
            1, READS, _ -> read(random.nextInt(FIRST_REVISION, writeOf.length), true));
  }

  /** Reads the latest version of each key. Returns the mean time. */
  public double newestReadMillis() throws IOException {
    int[] newest = new int[KEYS];
    for (int revision = FIRST_REVISION; revision < writeOf.length; revision++) {
      newest[writeOf[revision] % KEYS] = revision;
    }
    return 1000 / ParallelCalls.perSecond(1, KEYS, key -> read(newest[key], false));
  }

  private void read(int revision, boolean isPast) throws IOException {
    RangeRequest.Builder request = RangeRequest.newBuilder().setKey(key(writeOf[revision]));
    RangeResponse found =
        link.call(KVGrpc.getRangeMethod(), request.setRevision(isPast ? revision : 0).build());
    require(revision, found.getKvsCount() == 1 ? found.getKvs(0) : KeyValue.getDefaultInstance());
  }

  /** Watches from the oldest revision on, and checks the first 20,000 events. */
  public void watchOldest() throws IOException, InterruptedException {
    WatchCreateRequest.Builder all =
        WatchCreateRequest.newBuilder()
            .setKey(key(0))
            .setRangeEnd(EtcdConnection.rangeEnd(PREFIX))
            .setStartRevision(FIRST_REVISION);
    BlockingClientCall<WatchRequest, WatchResponse> stream =
        WatchGrpc.newBlockingV2Stub(link.channel).watch();
    try {
      stream.write(WatchRequest.newBuilder().setCreateRequest(all).build());
      for (int next = FIRST_REVISION; next < Math.min(FIRST_REVISION + WATCHED, writeOf.length); ) {
        WatchResponse answer = stream.read(EtcdConnection.TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (answer == null || answer.getCanceled()) {
          throw new IOException("the watch has ended before revision " + next);
        }
        for (Event event : answer.getEventsList()) {
          require(next++, event.getKv());
        }
      }
    } catch (StatusException | TimeoutException failed) {
      throw new IOException("the watch has failed: " + failed, failed);
    } finally {
      stream.cancel("it has seen enough", null);
    }
  }

  /** Compacts the history up to the latest revision. */
  public void compact() throws IOException {
    link.call(
        KVGrpc.getCompactMethod(),
        CompactionRequest.newBuilder().setRevision(writeOf.length - 1).build());
  }

  private void require(int revision, KeyValue found) throws IOException {
    int write = writeOf[revision];
    if (found.getModRevision() != revision
        || !found.getKey().equals(key(write))
        || !found.getValue().equals(EtcdConnection.value(write, VALUE_BYTES))) {
      throw new IOException("revision " + revision + " is not what was written");
    }
  }

  private static ByteString key(int write) {
    return EtcdConnection.key(PREFIX, write % KEYS);
  }

  @Override
  public void close() {
    link.close();
  }
}
