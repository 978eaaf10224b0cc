package io.apexkv.checker.transactions;

import io.apexkv.checker.transactions.KeyState.Ticket;
import io.apexkv.checker.transactions.Submission.Kind;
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

  private final Submission submission;
  private final long nowNanos;
  private final List<SortedMap<String, KeyState>> states = new ArrayList<>();

  private Expiries(Submission submission, long nowNanos) {
    this.submission = submission;
    this.nowNanos = nowNanos;
  }

  /** All states that the submission may find, if it runs at {@code nowNanos} or earlier. */
  static List<SortedMap<String, KeyState>> possible(
      SortedMap<String, KeyState> before, Submission submission, long nowNanos) {
    return new Expiries(submission, nowNanos).after(before);
  }

  private List<SortedMap<String, KeyState>> after(SortedMap<String, KeyState> before) {
    states.add(before);
    List<Long> leases = new ArrayList<>();
    for (String name : submission.keys()) {
      KeyState key = before.get(name);
      if (key == null || leases.contains(key.lease())) {
        continue;
      }
      if (key.lease() == 0) {
        branch(key.lifetime(), keys -> keys.remove(name));
      } else {
        leases.add(key.lease());
        branch(key.lifetime(), keys -> endLease(keys, key.lease()));
      }
      if (key.isLock()) {
        branchTickets(name, key.tickets());
      }
    }
    return states;
  }

  /**
   * A submission sees the tickets that it names, and the first of the others. So the others end
   * only from the front of the queue: n tickets make n + 1 states, not 2^n. A ticket further back
   * can still end later. Only in a queue that may fill up does every ticket count.
   */
  private void branchTickets(String lock, List<Ticket> tickets) {
    long taken = submission.terms().filter(term -> term.kind() == Kind.LOCK).count();
    boolean mayFillUp = tickets.size() + taken > TransactionSpecification.LOCK_TICKETS;
    List<Ticket> others = new ArrayList<>();
    for (Ticket ticket : tickets) {
      if (mayFillUp || names(ticket) || ticket.lifetime().isOver(submission)) {
        branch(ticket.lifetime(), keys -> endTicket(keys, lock, ticket));
      } else {
        others.add(ticket);
      }
    }
    List<SortedMap<String, KeyState>> shortest = List.copyOf(states);
    for (Ticket ticket : others) {
      if (!ticket.lifetime().mayBeOverAt(nowNanos)) {
        break;
      }
      shortest = changed(shortest, keys -> endTicket(keys, lock, ticket));
      states.addAll(shortest);
    }
  }

  private boolean names(Ticket ticket) {
    return submission
        .terms()
        .filter(term -> term.kind() == Kind.RENEW_LOCK || term.kind() == Kind.UNLOCK)
        .anyMatch(term -> term.number() == ticket.token());
  }

  /** Adds the states in which something has ended, and removes the others if it must have. */
  private void branch(Lifetime lifetime, Consumer<SortedMap<String, KeyState>> end) {
    if (!lifetime.mayBeOverAt(nowNanos)) {
      return;
    }
    List<SortedMap<String, KeyState>> ended = changed(states, end);
    if (lifetime.isOver(submission)) {
      states.clear();
    }
    states.addAll(ended);
  }

  private static List<SortedMap<String, KeyState>> changed(
      List<SortedMap<String, KeyState>> states, Consumer<SortedMap<String, KeyState>> change) {
    List<SortedMap<String, KeyState>> copies = new ArrayList<>();
    for (SortedMap<String, KeyState> state : states) {
      copies.add(new TreeMap<>(state));
      change.accept(copies.getLast());
    }
    return copies;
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
