package io.apexkv.kernel.txn;

import io.apexkv.kernel.state.KeySet;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.wire.ClientCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Admission control for hot keys. A coordinator's transactions queue here by key, in arrival order,
 * and only the first few of each queue may prepare. The others hold no locks and have cost no log
 * entries, so rejecting them wastes nothing.
 */
final class KeyQueues {

  /** With two, a successor already waits at the participant when a key is unlocked. */
  private static final int WINDOW = 2;

  private final TreeMap<ByteBuffer, List<Ticket>> queues = new TreeMap<>(KeySpan::compare);

  /** A transaction's place in the queues of its keys. */
  final class Ticket {
    private final List<ByteBuffer> keys = new ArrayList<>();
    private final Runnable onTurn;

    /** The number of queues in which it is outside the window. */
    private int blockers;

    private boolean isContended;

    private Ticket(Runnable onTurn) {
      this.onTurn = onTurn;
    }

    boolean hasTurn() {
      return blockers == 0;
    }

    /** Whether another transaction had one of its keys when it arrived. */
    boolean isContended() {
      return isContended;
    }

    void leave() {
      for (ByteBuffer key : keys) {
        List<Ticket> queue = Objects.requireNonNull(queues.get(key));
        int position = queue.indexOf(this);
        queue.remove(position);
        if (queue.isEmpty()) {
          queues.remove(key);
        } else if (position < WINDOW && queue.size() >= WINDOW) {
          Ticket next = queue.get(WINDOW - 1);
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
        List<Ticket> queue = queues.computeIfAbsent(key, _ -> new ArrayList<>(WINDOW));
        if (queue.isEmpty() || !queue.getLast().equals(ticket)) {
          ticket.isContended |= !queue.isEmpty();
          ticket.blockers += queue.size() < WINDOW ? 0 : 1;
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
}
