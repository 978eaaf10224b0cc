package example;

import example.Message.Found;
import example.Message.Get;
import example.Message.Increment;
import io.apexkv.sim.guest.ClientContext;
import io.apexkv.sim.guest.ClientHistory;
import java.time.Duration;
import java.util.function.LongConsumer;

/** Reads the counter and increments it, again and again, at any node. */
record CounterClient(ClientContext<Message> client) {

  void read() {
    ClientHistory.Read read = client.history().read("counter");
    ask(
        new Get(),
        read,
        found -> {
          read.ok(found);
          increment(found);
        });
  }

  private void increment(long expected) {
    ClientHistory.Swap swap = client.history().swap("counter", expected, expected + 1);
    ask(
        new Increment(expected),
        swap,
        found -> {
          swap.ok(found == expected);
          client.after(Duration.ofMillis(client.random(60)), this::read);
        });
  }

  private void ask(Message request, ClientHistory.Begun operation, LongConsumer found) {
    client.ask(
        1 + client.random(client.nodes()),
        request,
        Duration.ofMillis(50 + client.random(50)),
        answer -> found.accept(((Found) answer).value()),
        () -> {
          operation.unknown();
          read();
        });
  }
}
