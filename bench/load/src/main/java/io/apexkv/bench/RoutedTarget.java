package io.apexkv.bench;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.NodeView;
import io.apexkv.bench.load.ApexWire;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Target;
import io.apexkv.bench.load.Wire;
import io.apexkv.kernel.wire.Placement;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** A cluster of several groups. Each connection goes to one node, with the keys that it leads. */
final class RoutedTarget implements Target {

  private record Leader(InetSocketAddress address, IntPredicate keys) {}

  private final List<Leader> leaders = new ArrayList<>();
  private final List<Server> servers;

  private RoutedTarget(List<Server> servers) {
    this.servers = servers;
  }

  /** Routes a load, unless some key has no leader or some leader would get no connection. */
  static Target orElse(Target forwarding, ClusterView view, Load load) {
    Placement placement = Placement.dealt(view.groups());
    int[] leaderOfGroup = IntStream.rangeClosed(1, view.groups()).map(view::leaderOf).toArray();
    ByteBuffer bytes = ByteBuffer.allocate(Load.KEY_BYTES);
    Map<Integer, BitSet> keysOfLeader = new HashMap<>();
    for (int key = 0; key < load.keys(); key++) {
      long group = placement.groupOf(bytes.putLong(0, key), 0, Load.KEY_BYTES);
      keysOfLeader.computeIfAbsent(leaderOfGroup[(int) group - 1], _ -> new BitSet()).set(key);
    }
    RoutedTarget routed = new RoutedTarget(forwarding.servers());
    int led = 0;
    for (NodeView node : view.nodes()) {
      BitSet keys = keysOfLeader.get(node.node());
      if (keys != null) {
        led += keys.cardinality();
        routed.leaders.add(new Leader(ServerAddress.resolve(node.address()), keys::get));
      }
    }
    return led == load.keys() && routed.leaders.size() <= load.connections() ? routed : forwarding;
  }

  @Override
  public InetSocketAddress address(int index) {
    return leaders.get(index % leaders.size()).address();
  }

  @Override
  public IntPredicate keys(int index) {
    return leaders.get(index % leaders.size()).keys();
  }

  @Override
  public Wire wire(Load load) {
    return new ApexWire(load, false, false);
  }

  @Override
  public List<Server> servers() {
    return servers;
  }
}
