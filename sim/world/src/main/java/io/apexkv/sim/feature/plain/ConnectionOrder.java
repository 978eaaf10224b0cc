package io.apexkv.sim.feature.plain;

import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.client.SimRequest;
import io.apexkv.sim.oracle.Oracle;
import java.util.ArrayDeque;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The order of answers on one connection.
 *
 * <p>If requests ask for it, all of them are answered in their order, and never by a redirect. Some
 * clients match answers to requests only by this order.
 *
 * <p>For all requests, the answers for one key come in the order of the requests. A GET sees every
 * write that was accepted before it on its connection, and none that was accepted after it. This is
 * checked on keys that only one connection uses, with requests of one kind. There the order decides
 * what every answer must be.
 *
 * <p>A failed request has no place in the order. After a request with an unknown outcome, nothing
 * more can be said about its key.
 */
final class ConnectionOrder extends Oracle {

  /** A request without an answer. */
  private record Sent(int operation, SimRequest request) {}

  /** What is known of a key. */
  private static final class Line {
    final ArrayDeque<Sent> waiting = new ArrayDeque<>();

    /** The reads that later answers may overtake. */
    final TreeSet<Integer> slowReads = new TreeSet<>();

    /** By overtaken read: the value at its turn. */
    final TreeMap<Integer, Long> overtaken = new TreeMap<>();

    long value = SimRequest.ABSENT;
    boolean unsure;
  }

  private final int firstPrivateKey;
  private final LongMap<Line> lines = new LongMap<>();

  /** By client: its requests that are to be answered in their order. */
  private final LongMap<ArrayDeque<Integer>> queues = new LongMap<>();

  private long checked;
  private boolean writesWereLost;

  /** Watches keys from this number on; nothing at all if it is {@link Integer#MAX_VALUE}. */
  ConnectionOrder(int firstPrivateKey) {
    super("connection-order");
    this.firstPrivateKey = firstPrivateKey;
  }

  /** How many answers were checked. */
  long checked() {
    return checked;
  }

  /** Whether nothing more can be said about a key. */
  boolean isUnsure(int key) {
    Line line = lines.get(key);
    return line != null && line.unsure;
  }

  /** Acknowledged writes may be gone, so nobody knows any more what a key must hold. */
  void writesWereLost() {
    writesWereLost = true;
  }

  /** A client sends a request that is to be answered in its turn. */
  void queued(int client, int sequence) {
    ArrayDeque<Integer> queue = queues.get(client);
    if (queue == null) {
      queue = new ArrayDeque<>();
      queues.put(client, queue);
    }
    queue.addLast(sequence);
  }

  /** Such a request was answered. */
  void answered(int client, int sequence) {
    ArrayDeque<Integer> queue = queues.get(client);
    Integer first = queue == null ? null : queue.pollFirst();
    if (judges() && (first == null || first != sequence)) {
      throw violation(
          "client "
              + client
              + " got the answer to its request "
              + sequence
              + " in the turn of request "
              + first);
    }
  }

  /** Such a request was answered by a redirect. */
  void redirected(int client, int sequence) {
    if (judges()) {
      throw violation(
          "client " + client + " was redirected, which its request " + sequence + " did not allow");
    }
  }

  private boolean judges() {
    return firstPrivateKey != Integer.MAX_VALUE;
  }

  /** A client's connection has ended, and with it whatever it waited for. */
  void ended(int client) {
    queues.remove(client);
  }

  /** A request leaves its client. */
  void sent(SimRequest request, int operation) {
    if (request.key() < firstPrivateKey) {
      return;
    }
    Line line = lines.get(request.key());
    if (line == null) {
      line = new Line();
      lines.put(request.key(), line);
    }
    line.waiting.addLast(new Sent(operation, request));
  }

  /** Later answers may overtake this read. It must still return the value at its turn. */
  void allowOvertaking(int key, int operation) {
    Line line = lines.get(key);
    if (line != null) {
      line.slowReads.add(operation);
    }
  }

  /**
   * Moves an answered scan or read-only transaction to the front, if only reads precede it. They
   * all have one turn, and any of them may wait for the disk. Returns whether it has passed a GET.
   */
  boolean passesGets(int key, int operation) {
    Line line = lines.get(key);
    if (line == null || !line.slowReads.contains(operation)) {
      return false;
    }
    boolean hasPassed = false;
    for (Sent sent : line.waiting) {
      if (sent.request.kind() != SimRequest.Kind.GET) {
        break;
      }
      if (sent.operation == operation) {
        line.waiting.remove(sent);
        line.waiting.addFirst(sent);
        return hasPassed;
      }
      hasPassed |= !line.slowReads.contains(sent.operation);
    }
    return false;
  }

  /** A GET was answered. */
  void read(int key, int operation, long value) {
    Line line = lines.get(key);
    Long expected = line == null ? null : line.overtaken.remove(operation);
    if (expected == null) {
      line = definite(key, operation);
      expected = line == null ? value : line.value;
    }
    if (value != expected && !writesWereLost) {
      throw violation(
          "a GET of private key "
              + key
              + " found "
              + value
              + ", its connection has put "
              + expected);
    }
  }

  /** A PUT, a DEL that found something, or a CAS that swapped was answered. */
  void ok(int key, int operation) {
    Sent sent = first(key, operation);
    Line line = definite(key, operation);
    if (line == null || sent == null) {
      return;
    }
    SimRequest request = sent.request;
    boolean possible =
        switch (request.kind()) {
          case PUT, GET -> true;
          case DEL -> line.value != SimRequest.ABSENT;
          case CAS -> line.value == request.expected();
        };
    if (!possible) {
      throw violation(request + " succeeded, though its connection left " + line.value + " there");
    }
    line.value = request.value();
  }

  /** A DEL was answered. */
  void deleted(int key, int operation, boolean found) {
    if (found) {
      ok(key, operation);
      return;
    }
    Line line = definite(key, operation);
    if (line != null && line.value != SimRequest.ABSENT) {
      throw violation(
          "a DEL of private key " + key + " found nothing, its connection has put " + line.value);
    }
  }

  /** A CAS was answered that did not find what it expected. */
  void casFailed(int key, int operation) {
    Sent sent = first(key, operation);
    Line line = definite(key, operation);
    if (line != null && sent != null && sent.request.expected() == line.value) {
      throw violation(sent.request + " failed, though its connection left what it expects");
    }
  }

  /** A request certainly did nothing. */
  void failed(int key, int operation) {
    Line line = lines.get(key);
    if (line != null) {
      line.waiting.removeIf(sent -> sent.operation == operation);
    }
  }

  /** Nobody can say what became of a request. */
  void unknown(int key, int operation) {
    Line line = lines.get(key);
    if (line != null) {
      line.unsure = true;
      line.waiting.clear();
    }
  }

  /** The first waiting request that the answer to an operation may not overtake. */
  private @Nullable Sent first(int key, int operation) {
    Line line = lines.get(key);
    while (line != null
        && !line.unsure
        && !line.waiting.isEmpty()
        && line.waiting.getFirst().operation != operation
        && line.slowReads.contains(line.waiting.getFirst().operation)) {
      line.overtaken.put(line.waiting.removeFirst().operation, line.value);
    }
    return line == null ? null : line.waiting.peekFirst();
  }

  /** A definite answer must be that of the first request that waits for one. */
  private @Nullable Line definite(int key, int operation) {
    Line line = lines.get(key);
    if (line == null || line.unsure) {
      return null;
    }
    checked++;
    Sent first = first(key, operation);
    line.waiting.pollFirst();
    if (first == null || first.operation != operation) {
      throw violation("answers for private key " + key + " came in another order than requests");
    }
    return writesWereLost ? null : line;
  }
}
