package io.apexkv.bench;

import io.apexkv.cli.status.NodeScrub;
import io.apexkv.console.text.Amounts;
import io.apexkv.kernel.FileId;
import io.apexkv.server.disk.FileNames;
import io.apexkv.tools.trial.ScratchCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.function.BooleanSupplier;

/**
 * Background work for a benchmark: zeroes a WAL block on each node in turn, and runs a scrub to
 * detect it. The node then saves snapshots, and wipes the corrupt file.
 */
public final class BackgroundRepair implements BackgroundTask.Work {

  /** A whole page, because a smaller write would make the OS read, modify and write the page. */
  private static final int PAGE_BYTES = 4096;

  private final ScratchCluster cluster;

  private int turns;
  private long repairs;

  public BackgroundRepair(ScratchCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public String name() {
    return "repair";
  }

  @Override
  public void runOnce(BooleanSupplier isStopped) throws IOException, InterruptedException {
    int index = turns++ % cluster.addresses().size();
    eraseABlock(cluster.cluster().data(index + 1));
    try (NodeScrub scrub = NodeScrub.begin(cluster.addresses().get(index))) {
      BackgroundScrub.pollUntil(scrub, () -> isRepaired(scrub) || isStopped.getAsBoolean());
      repairs += isRepaired(scrub) ? scrub.found() : 0;
    }
  }

  private static boolean isRepaired(NodeScrub scrub) {
    return scrub.hasEnded() && scrub.report().open() == 0;
  }

  private static void eraseABlock(Path directory) throws IOException {
    FileId first =
        FileNames.sizes(directory).keySet().stream()
            .filter(file -> file.kind() == FileId.Kind.WAL)
            .min(Comparator.naturalOrder())
            .orElseThrow(() -> new IOException(directory + " has no log"));
    Path file = directory.resolve(FileNames.of(first));
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.allocate(PAGE_BYTES), PAGE_BYTES);
      channel.force(false);
    }
  }

  @Override
  public String finish(long nanos) {
    return "scrubs and " + Amounts.count(repairs, "repair");
  }
}
