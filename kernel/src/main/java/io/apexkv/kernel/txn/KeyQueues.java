package io.apexkv.kernel.txn;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.state.KeySet;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.wire.ClientCommand;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Admission control for hot keys. A coordinator's transactions queue here by key, in arrival order,
 * and only the first of each queue may prepare. The others hold no locks and have cost no log
 * entries, so rejecting them wastes nothing.
 *
 * <p>A transaction leaves when it sends DECIDE, so its successor prepares while it commits.
 * Admitting more would only lengthen the waits at participants, where a timeout wastes locks.
 */
final class KeyQueues {

  private final TreeMap<ByteBuffer, ArrayDeque<Ticket>> queues = new TreeMap<>(KeySpan::compare);

  /** A transaction's place in the queues of its keys. */
  final class Ticket {
    private final List<ByteBuffer> keys = new ArrayList<>();
    private final Runnable onTurn;

    /** The number of queues in which it is not the first. */
    private int blockers;

    private Ticket(Runnable onTurn) {
      this.onTurn = onTurn;
    }

    boolean hasTurn() {
      return blockers == 0;
    }

    void leave() {
      for (ByteBuffer key : keys) {
        ArrayDeque<Ticket> queue = Objects.requireNonNull(queues.get(key));
        boolean wasFirst = queue.getFirst().equals(this);
        queue.remove(this);
        if (queue.isEmpty()) {
          queues.remove(key);
        } else if (wasFirst) {
          Ticket next = queue.getFirst();
          if (--next.blockers == 0) {
            next.onTurn.run();
          }
        }
      }
    }
  }

  /**
   * @param onTurn called if the ticket gets its turn later; it must not change the queues
   */
  Ticket enter(TxnPlan plan, Runnable onTurn) {
    Ticket ticket = new Ticket(onTurn);
    for (ByteBuffer part : plan.parts) {
      for (ByteBuffer key : KeySet.of(ClientCommand.TXN, part, 0, part.capacity()).keys()) {
        ArrayDeque<Ticket> queue = queues.computeIfAbsent(key, _ -> new ArrayDeque<>(1));
        if (queue.isEmpty() || !queue.getLast().equals(ticket)) {
          ticket.blockers += queue.isEmpty() ? 0 : 1;
          ticket.keys.add(key);
          queue.add(ticket);
        }
      }
    }
    return ticket;
  }

  boolean isEmpty() {
    return queues.isEmpty();
  }

  /** Checks the queues against the tickets of all transactions. */
  void audit(List<Ticket> tickets) {
    int otherPlaces = 0;
    for (ArrayDeque<Ticket> queue : queues.values()) {
      otherPlaces += queue.size();
    }
    for (Ticket ticket : tickets) {
      int blockers = 0;
      for (ByteBuffer key : ticket.keys) {
        blockers += Objects.requireNonNull(queues.get(key)).getFirst().equals(ticket) ? 0 : 1;
      }
      Check.that(blockers == ticket.blockers, "a ticket counts the queues in which it waits");
      otherPlaces -= ticket.keys.size();
    }
    Check.that(otherPlaces == 0, "each place in a queue belongs to a transaction", otherPlaces);
  }
}
