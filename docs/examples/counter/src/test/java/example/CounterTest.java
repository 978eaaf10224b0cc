package example;

import io.apexkv.sim.guest.NodeContext;
import io.apexkv.sim.guest.Simulation;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class CounterTest {

  @Test
  void noIncrementIsLost() {
    System.out.println(simulation(Counter::new).run(1, 100));
  }

  static Simulation<Message, Counter> simulation(Function<NodeContext<Message>, Counter> counters) {
    return Simulation.of("counter", counters)
        .clients(3, client -> new CounterClient(client).read())
        .initially("counter", 0)
        .invariant("one value in a ballot", CounterTest::agree);
  }

  private static boolean agree(List<Counter> counters) {
    for (Counter one : counters) {
      for (Counter other : counters) {
        if (one.accepted == other.accepted && one.value != other.value) {
          return false;
        }
      }
    }
    return true;
  }
}
