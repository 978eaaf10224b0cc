package io.apexkv.bench;

import io.apexkv.admin.NodeConnector;
import io.apexkv.client.ApexClient;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.Scan;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/** One Java client that scans all keys with their values, as fast as it can. */
public final class ScanBeside implements BackgroundTask.Work {

  private final ApexClient client;
  private final int leastKeys;

  private long keys;
  private long wholeScans;

  /**
   * @param leastKeys what each scan must find
   */
  public ScanBeside(List<String> servers, int leastKeys) {
    client = NodeConnector.client(servers).build();
    this.leastKeys = leastKeys;
  }

  @Override
  public String name() {
    return "scan";
  }

  @Override
  public void runOnce(BooleanSupplier isStopped) throws IOException {
    long before = keys;
    for (Iterator<KeyValue> items = client.scan(Scan.all()).iterator(); items.hasNext(); keys++) {
      if (isStopped.getAsBoolean()) {
        return;
      }
      items.next();
    }
    wholeScans++;
    if (keys - before < leastKeys) {
      throw new IOException("it found " + (keys - before) + " of " + leastKeys + " keys");
    }
  }

  @Override
  public String finish(long nanos) {
    client.close();
    return String.format(
        Locale.ROOT,
        "scans of %,d keys (%,.0f keys a second; %d came to their end)",
        leastKeys,
        keys * 1e9 / nanos,
        wholeScans);
  }
}
