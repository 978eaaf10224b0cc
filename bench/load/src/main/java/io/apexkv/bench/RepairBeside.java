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
 * Erases a block in the log of one node after the other, and lets a scrub find it. The node then
 * saves snapshots, and wipes that file.
 */
final class RepairBeside implements Beside.Work {

  /** A whole page: to change less, the system would read the rest and write it back. */
  private static final int PAGE_BYTES = 4096;

  private final ScratchCluster cluster;

  private int turns;
  private long repairs;

  RepairBeside(ScratchCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public String name() {
    return "repair";
  }

  @Override
  public void once(BooleanSupplier isStopped) throws IOException, InterruptedException {
    int place = turns++ % cluster.addresses().size();
    eraseABlock(cluster.data(place + 1));
    try (NodeScrub scrub = NodeScrub.begin(cluster.addresses().get(place))) {
      ScrubBeside.follow(scrub, () -> isWhole(scrub) || isStopped.getAsBoolean());
      repairs += isWhole(scrub) ? scrub.found() : 0;
    }
  }

  private static boolean isWhole(NodeScrub scrub) {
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
  public String end(long nanos) {
    return "scrubs and " + Amounts.count(repairs, "repair");
  }
}
