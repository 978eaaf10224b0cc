package io.apexkv.sim.feature.inspections;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** Counts what each process was seen to do, for comparison with the counters that it reports. */
final class ObservedCounters implements WorldObserver {
  /** Reads and writes are lower bounds, because forwarded requests are not counted. */
  enum Counter {
    READS,
    WRITES,
    DAMAGES_FOUND,
    DAMAGES_REPAIRED,
    SCRUBS
  }

  private final long[][] byNode;

  ObservedCounters(World world) {
    byNode = new long[world.size() + 1][Counter.values().length];
  }

  /** A snapshot of the counters of a node's current process, by ordinal. */
  List<Long> of(int node) {
    return Arrays.stream(byNode[node]).boxed().toList();
  }

  @Override
  public void booted(SimNode node) {
    Arrays.fill(byNode[node.id()], 0);
  }

  @Override
  public void answered(SimNode node, ByteBuffer request, ByteBuffer answer) {
    int code = ClientFrame.command(answer, 0);
    if (ClientFrame.sender(answer, 0) != node.id()
        || code == ClientAnswer.ERROR
        || code == ClientAnswer.REDIRECT) {
      return;
    }
    switch (ClientFrame.command(request, 0)) {
      case ClientCommand.GET, ClientCommand.GET_ITEM -> increment(node, Counter.READS);
      case ClientCommand.PUT, ClientCommand.DEL, ClientCommand.CAS ->
          increment(node, Counter.WRITES);
      default -> {}
    }
  }

  @Override
  public void traced(SimNode node, Trace event, long group, long first, long second) {
    switch (event) {
      case DAMAGE_FOUND -> increment(node, Counter.DAMAGES_FOUND);
      case DAMAGE_REPAIRED -> increment(node, Counter.DAMAGES_REPAIRED);
      case SCRUBBED -> increment(node, Counter.SCRUBS);
      default -> {}
    }
  }

  private void increment(SimNode node, Counter counter) {
    byNode[node.id()][counter.ordinal()]++;
  }
}
