package io.apexkv.checker.transactions;

import io.apexkv.checker.transactions.KeyState.Ticket;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * What may have expired before a submission runs: a key, all keys of a lease together, or a ticket
 * of a lock.
 */
final class Expiries {

  private Expiries() {}

  /** All states that the submission may find. */
  static List<SortedMap<String, KeyState>> possible(
      SortedMap<String, KeyState> before, Submission submission) {
    List<SortedMap<String, KeyState>> states = new ArrayList<>(List.of(before));
    List<Long> leases = new ArrayList<>();
    for (String name : submission.keys()) {
      KeyState key = before.get(name);
      if (key == null || leases.contains(key.lease())) {
        continue;
      }
      if (key.lease() == 0) {
        branch(states, key.lifetime(), submission, keys -> keys.remove(name));
      } else {
        leases.add(key.lease());
        branch(states, key.lifetime(), submission, keys -> endLease(keys, key.lease()));
      }
      for (Ticket ticket : key.tickets()) {
        branch(states, ticket.lifetime(), submission, keys -> endTicket(keys, name, ticket));
      }
    }
    return states;
  }

  /** Adds the states in which something has ended, and removes the others if it must have. */
  private static void branch(
      List<SortedMap<String, KeyState>> states,
      Lifetime lifetime,
      Submission submission,
      Consumer<SortedMap<String, KeyState>> end) {
    if (!lifetime.mayBeOver(submission)) {
      return;
    }
    List<SortedMap<String, KeyState>> alive = List.copyOf(states);
    if (lifetime.isOver(submission)) {
      states.clear();
    }
    for (SortedMap<String, KeyState> state : alive) {
      SortedMap<String, KeyState> ended = new TreeMap<>(state);
      end.accept(ended);
      states.add(ended);
    }
  }

  static void endLease(SortedMap<String, KeyState> keys, long lease) {
    keys.values().removeIf(key -> key.lease() == lease);
  }

  static void endTicket(SortedMap<String, KeyState> keys, String lock, Ticket ticket) {
    keys.computeIfPresent(
        lock,
        (name, old) -> {
          List<Ticket> others = new ArrayList<>(old.tickets());
          others.remove(ticket);
          return others.isEmpty() ? null : KeyState.lock(others);
        });
  }
}
