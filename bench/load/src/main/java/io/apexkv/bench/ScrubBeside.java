package io.apexkv.bench;

import io.apexkv.cli.status.NodeScrub;
import io.apexkv.console.text.Amounts;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Lets one node after the other scrub, as {@code apex scrub NODE --wait} does. */
final class ScrubBeside implements Beside.Work {

  private static final long LOOK_MILLIS = 100;

  private final List<String> servers;

  private int turns;
  private long readBytes;

  ScrubBeside(List<String> servers) {
    this.servers = servers;
  }

  @Override
  public String name() {
    return "scrub";
  }

  @Override
  public void once(BooleanSupplier isStopped) throws IOException, InterruptedException {
    try (NodeScrub scrub = NodeScrub.begin(servers.get(turns++ % servers.size()))) {
      follow(scrub, () -> scrub.hasEnded() || isStopped.getAsBoolean());
      readBytes += scrub.report().scrubs().readBytes();
    }
  }

  /** Asks the node how far it is, until that is far enough. */
  static void follow(NodeScrub scrub, BooleanSupplier isOver)
      throws IOException, InterruptedException {
    do {
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
      scrub.refresh();
    } while (!isOver.getAsBoolean());
  }

  @Override
  public String end(long nanos) {
    return "scrubs that read " + Amounts.bytes((long) (readBytes * 1e9 / nanos)) + " a second";
  }
}
