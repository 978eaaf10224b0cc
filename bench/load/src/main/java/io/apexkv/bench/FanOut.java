package io.apexkv.bench;

import io.apexkv.admin.NodeConnector;
import io.apexkv.bench.load.Load;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.Watch;
import io.apexkv.client.core.WatchEvent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Many watches of one key, each with a thread that waits in {@link Watch#next}. A change is timed
 * from before its PUT, so the time includes its commit.
 */
public final class FanOut implements AutoCloseable {
  private static final String KEY = "apex-bench-watched";
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final long PAUSE_MILLIS = 50;

  /** In ns, until each single watcher had a change. */
  public final Histogram each = new ConcurrentHistogram(3);

  /** In ns, until the last watcher had a change. */
  public final Histogram all = new Histogram(3);

  private final ApexClient writer;
  private final List<ApexClient> clients = new ArrayList<>();
  private final Semaphore received = new Semaphore(0);
  private int watchers;
  private boolean hasReachedAll = true;
  private volatile boolean isMeasuring;

  /** No watches yet. */
  public FanOut(List<String> servers) {
    writer = NodeConnector.client(servers).build();
  }

  /** Spreads watches over new clients, and returns when all have begun. */
  public void watch(List<String> servers, int count, int clientCount) {
    for (int i = 0; i < clientCount; i++) {
      clients.add(NodeConnector.client(servers).build());
    }
    for (; watchers < count; watchers++) {
      Watch watch = clients.get(watchers % clientCount).watch(KEY);
      Thread.ofVirtual().start(() -> read(watch));
    }
  }

  private void read(Watch watch) {
    try {
      for (WatchEvent event : watch) {
        if (isMeasuring) {
          each.recordValue(System.nanoTime() - ByteBuffer.wrap(event.value()).getLong());
        }
        received.release();
      }
    } catch (ApexException ended) {
      // The next change misses this watcher, and that fails the run.
    }
  }

  /** Runs a load, and changes the key meanwhile. */
  public BenchResult changeBeside(BenchRun run, String name, Load load)
      throws IOException, InterruptedException {
    FutureTask<BenchResult> loaded = new FutureTask<>(() -> run.run(name, load));
    Thread.ofPlatform().name("load").daemon().start(loaded);
    // The load begins a little later than this, so no counted change is behind its end.
    long beganNanos = System.nanoTime();
    for (long passedNanos = 0;
        hasReachedAll && passedNanos < load.warmUpNanos() + load.nanos();
        passedNanos = System.nanoTime() - beganNanos) {
      hasReachedAll = change(passedNanos >= load.warmUpNanos());
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    try {
      return loaded.get();
    } catch (ExecutionException failed) {
      throw new IOException(failed.getCause());
    }
  }

  public boolean hasReachedAll() {
    return hasReachedAll;
  }

  /** Changes the key, and waits until all watchers have it; false if one has not within 10 s. */
  private boolean change(boolean counts) throws InterruptedException {
    isMeasuring = counts;
    long beganNanos = System.nanoTime();
    writer.put(
        KEY.getBytes(StandardCharsets.UTF_8), ByteBuffer.allocate(8).putLong(beganNanos).array());
    boolean reachedAll = received.tryAcquire(watchers, PATIENCE.toNanos(), TimeUnit.NANOSECONDS);
    if (counts) {
      all.recordValue(System.nanoTime() - beganNanos);
    }
    return reachedAll;
  }

  @Override
  public void close() {
    clients.forEach(ApexClient::close);
    writer.close();
  }
}
