package io.apexkv.bench;

import io.apexkv.bench.load.Measurement;
import io.apexkv.client.ApexClient;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.Scan;
import io.apexkv.kernel.base.Nullable;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;

/** One Java client that scans all keys with their values, again and again, as fast as it can. */
final class ScanBeside {

  /**
   * What it did.
   *
   * @param wholeScans those that came to their end
   * @param trouble what went wrong; null if nothing did
   */
  record Report(long wholeScans, double keysPerSecond, @Nullable String trouble) {

    /** One sentence about a load that was measured alone, and then beside this scan. */
    String words(Measurement alone, Measurement beside) {
      if (trouble != null) {
        return alone.name() + ": the scan failed: " + trouble;
      }
      double ratio = (double) p99(beside) / Math.max(1, p99(alone));
      return String.format(
          Locale.ROOT,
          "%s: beside scans of %,d keys (%,.0f keys a second; %d came to their end), p99 is %.2f"
              + " times that without",
          alone.name(),
          alone.load().keys(),
          keysPerSecond,
          wholeScans,
          ratio);
    }

    private static long p99(Measurement measured) {
      return measured.corrected().getValueAtPercentile(99);
    }
  }

  private final ApexClient client;
  private final int leastKeys;
  private final long beganNanos = System.nanoTime();
  private final Thread thread = new Thread(this::run, "scan");
  private volatile boolean isStopped;

  // The thread's, until it has ended:
  private long keys;
  private long wholeScans;
  private @Nullable String trouble;

  private ScanBeside(List<String> servers, int leastKeys) {
    client = ApexClient.connect(String.join(",", servers));
    this.leastKeys = leastKeys;
  }

  /**
   * Begins; {@link #stop} has to follow.
   *
   * @param leastKeys what each scan must find
   */
  static ScanBeside start(List<String> servers, int leastKeys) {
    ScanBeside scan = new ScanBeside(servers, leastKeys);
    scan.thread.start();
    return scan;
  }

  private void run() {
    try {
      while (!isStopped && trouble == null) {
        scanOnce();
      }
    } catch (RuntimeException failure) {
      trouble = String.valueOf(failure.getMessage());
    }
  }

  private void scanOnce() {
    long before = keys;
    for (Iterator<KeyValue> items = client.scan(Scan.all()).iterator(); items.hasNext(); keys++) {
      if (isStopped) {
        return;
      }
      items.next();
    }
    wholeScans++;
    if (keys - before < leastKeys) {
      trouble = "it found " + (keys - before) + " of " + leastKeys + " keys";
    }
  }

  /** Ends it, and its client. */
  Report stop() {
    isStopped = true;
    try (client) {
      thread.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return new Report(0, 0, "interrupted");
    }
    return new Report(wholeScans, keys * 1e9 / (System.nanoTime() - beganNanos), trouble);
  }
}
