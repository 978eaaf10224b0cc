package example;

import example.Message.Accept;
import example.Message.Accepted;
import example.Message.Found;
import example.Message.Increment;
import example.Message.Prepare;
import example.Message.Promise;
import io.apexkv.sim.guest.Guest;
import io.apexkv.sim.guest.NodeContext;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A counter that is replicated with CASPaxos (Rystsov, 2018). It has a bug. */
public class Counter implements Guest<Message> {

  /** One request: first a majority promises, then a majority accepts. */
  private record Round(
      Message request,
      Consumer<Message> reply,
      TreeMap<Integer, Promise> promises,
      BitSet accepts) {

    long valueBefore() {
      return promises.values().stream()
          .reduce((one, other) -> one.accepted() >= other.accepted() ? one : other)
          .orElseThrow()
          .value();
    }
  }

  final NodeContext<Message> node;
  private final TreeMap<Long, Round> rounds = new TreeMap<>();

  // What must survive a crash: the highest ballots that it promised and accepted, and the value.
  long promised;
  long accepted;
  long value;

  public Counter(NodeContext<Message> node) {
    this.node = node;
  }

  @Override
  public void start() {
    ByteBuffer saved = ByteBuffer.wrap(node.file().read(0, 24));
    promised = saved.getLong();
    accepted = saved.getLong();
    value = saved.getLong();
  }

  @Override
  public void request(Message request, Consumer<Message> reply) {
    long ballot = (promised / 10 + 1) * 10 + node.id();
    promised = ballot;
    rounds.put(ballot, new Round(request, reply, new TreeMap<>(), new BitSet()));
    save(() -> node.broadcast(new Prepare(ballot)));
  }

  @Override
  public void message(int from, Message message) {
    switch (message) {
      case Prepare(long ballot) when ballot >= promised -> {
        promised = ballot;
        Promise promise = new Promise(ballot, accepted, value);
        save(() -> node.send(from, promise));
      }
      case Accept(long ballot, long proposed) when ballot >= promised -> {
        promised = ballot;
        accepted = ballot;
        value = proposed;
        save(() -> node.send(from, new Accepted(ballot)));
      }
      case Promise promise -> countPromise(from, promise);
      case Accepted(long ballot) -> countAccept(from, ballot);
      default -> {} // an old ballot: its client gets no answer
    }
  }

  private void countPromise(int from, Promise promise) {
    Round round = rounds.get(promise.ballot());
    if (round == null || isMajority(round.promises.size())) {
      return;
    }
    round.promises.put(from, promise);
    if (isMajority(round.promises.size())) {
      long before = round.valueBefore();
      boolean adds = round.request.equals(new Increment(before));
      node.broadcast(new Accept(promise.ballot(), adds ? before + 1 : before));
    }
  }

  private void countAccept(int from, long ballot) {
    Round round = rounds.get(ballot);
    if (round == null) {
      return;
    }
    round.accepts.set(from);
    if (isMajority(round.accepts.cardinality())) {
      rounds.remove(ballot);
      round.reply.accept(new Found(round.valueBefore()));
    }
  }

  private boolean isMajority(int count) {
    return count > node.nodes() / 2;
  }

  private void save(Runnable then) {
    ByteBuffer state = ByteBuffer.allocate(24).putLong(promised).putLong(accepted).putLong(value);
    node.file().write(0, state.array());
    sync(then);
  }

  void sync(Runnable then) {
    node.file().sync(() -> {}); // in the background: a majority has the state anyway
    then.run();
  }

  @Override
  public String toString() {
    return "value " + value + " in ballot " + accepted;
  }
}
