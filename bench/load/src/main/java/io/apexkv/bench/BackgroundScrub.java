package io.apexkv.bench;

import io.apexkv.cli.status.NodeScrub;
import io.apexkv.console.text.Amounts;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Background work for a benchmark: runs {@code apex scrub NODE --wait} on each node in turn. */
public final class BackgroundScrub implements BackgroundTask.Work {

  private static final long POLL_MILLIS = 100;

  private final List<String> servers;

  private int turns;
  private long readBytes;

  public BackgroundScrub(List<String> servers) {
    this.servers = servers;
  }

  @Override
  public String name() {
    return "scrub";
  }

  @Override
  public void runOnce(BooleanSupplier isStopped) throws IOException, InterruptedException {
    try (NodeScrub scrub = NodeScrub.begin(servers.get(turns++ % servers.size()))) {
      pollUntil(scrub, () -> scrub.hasEnded() || isStopped.getAsBoolean());
      readBytes += scrub.report().scrubs().readBytes();
    }
  }

  /** Polls the scrub's progress until {@code isOver} returns true. */
  static void pollUntil(NodeScrub scrub, BooleanSupplier isOver)
      throws IOException, InterruptedException {
    do {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      scrub.refresh();
    } while (!isOver.getAsBoolean());
  }

  @Override
  public String finish(long nanos) {
    return "scrubs that read " + Amounts.bytes((long) (readBytes * 1e9 / nanos)) + " a second";
  }
}
