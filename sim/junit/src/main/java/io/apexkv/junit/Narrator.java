package io.apexkv.junit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.apexkv.client.Lock;
import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.Transaction.Clause;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.LockQueue;
import io.apexkv.sim.world.AppliedChange;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Describes operations, lock grants and expiries on the {@link Timeline}. It leaves out what the
 * client library does by itself, such as renewals.
 */
final class Narrator {

  private static final int MAX_TEXT_CHARS = 24;
  private static final int MAX_CLAUSES = 4;

  private record Holder(String client, long token) {}

  private final Timeline timeline;
  private final LockQueue queue = new LockQueue();
  private final Set<ByteBuffer> locks = new HashSet<>();

  /** By lock: the client that has it, and has sent no release. */
  private final Map<ByteBuffer, Holder> holders = new HashMap<>();

  /** The keys whose next removal a client has asked for. */
  private final Set<ByteBuffer> deleted = new HashSet<>();

  Narrator(Timeline timeline) {
    this.timeline = timeline;
  }

  void granted(ClientProcess client, Lock lock) {
    byte[] name = lock.name().getBytes(UTF_8);
    holders.put(ByteBuffer.wrap(name), new Holder(client.name(), lock.token()));
    timeline.add(client.name(), "gets the lock " + text(name));
  }

  void sent(ClientProcess client, Operation operation) {
    for (Clause clause : client.canSend() ? operation.clauses() : List.<Clause>of()) {
      ByteBuffer key = ByteBuffer.wrap(clause.key());
      switch (clause.kind()) {
        case UNLOCK -> holders.remove(key, new Holder(client.name(), clause.number()));
        case DEL, REVOKE -> deleted.add(key);
        default -> {}
      }
    }
    // Noted now, because the next holder may hear of it before this client does.
    operation
        .only(ClauseKind.UNLOCK)
        .forEach(clause -> timeline.add(client.name(), describe(clause)));
    operation.only(ClauseKind.LOCK).forEach(clause -> locks.add(ByteBuffer.wrap(clause.key())));
  }

  /** The first server has applied a change. */
  void applied(AppliedChange change) {
    byte[] name = change.key().getBytes(ISO_8859_1);
    ByteBuffer key = ByteBuffer.wrap(name);
    Holder holder = holders.get(key);
    if (deleted.remove(key) && change.value() == null) {
      holders.remove(key);
    } else if (holder != null && !hasTicket(change, holder.token())) {
      holders.remove(key);
      timeline.highlight(holder.client(), "its lock " + text(name) + " EXPIRES");
    } else if (change.value() == null && change.hadTimeToLive() && !locks.contains(key)) {
      timeline.highlight("servers", text(name) + " EXPIRES");
    }
  }

  private boolean hasTicket(AppliedChange change, long token) {
    byte[] value = Objects.requireNonNullElse(change.value(), "").getBytes(ISO_8859_1);
    return queue.read(ByteBuffer.wrap(value), 0, value.length, 0) && queue.placeOf(token) >= 0;
  }

  void completed(ClientProcess client, Operation operation, Outcome outcome) {
    String line = describe(operation, outcome);
    if (!line.isEmpty()) {
      timeline.add(client.name(), line);
    }
  }

  private String describe(Operation operation, Outcome outcome) {
    if (operation.clauses().isEmpty()) {
      String what = outcome instanceof Page ? "scan" : operation.isWrite() ? "write" : "read";
      return outcome instanceof Outcome.Described ? "" : what + result(outcome);
    }
    byte[] key = operation.clauses().getLast().key();
    if (operation.has(ClauseKind.LOCK) && outcome instanceof TransactionResult ticket) {
      if (!ticket.succeeded()) {
        return "finds the lock " + text(key) + " taken";
      }
      return ticket.get(0).number() == 0 ? "" : "waits for the lock " + text(key);
    }
    boolean readsLock = operation.has(ClauseKind.GET) && locks.contains(ByteBuffer.wrap(key));
    boolean hasUnlocked = operation.has(ClauseKind.UNLOCK) && outcome instanceof TransactionResult;
    boolean renews = operation.isOnLock() && !operation.has(ClauseKind.LOCK, ClauseKind.UNLOCK);
    if (readsLock || hasUnlocked || renews) {
      return "";
    }
    List<Clause> shown =
        operation.clauses().stream().filter(each -> each.section() != Clauses.ELSE).toList();
    return shown.stream().limit(MAX_CLAUSES).map(Narrator::describe).collect(joining(", "))
        + (shown.size() > MAX_CLAUSES ? ", ..." : "")
        + result(outcome);
  }

  private static String describe(Clause clause) {
    String key = text(clause.key());
    String kind = clause.kind().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return switch (clause.kind()) {
      case FENCE -> "fenced";
      case ABSENT, PRESENT -> "if " + key + " is " + kind;
      case VALUE -> "if " + key + " = " + text(clause.value());
      case VERSION -> "if " + key + " has version " + clause.number();
      case INCR -> "increment " + key + " by " + clause.number();
      default -> kind + " " + key + (clause.value().length > 0 ? " = " + text(clause.value()) : "");
    };
  }

  private static String result(Outcome outcome) {
    String result =
        switch (outcome) {
          case Outcome.Value found -> text(found.bytes());
          case Outcome.Item found -> text(found.value());
          case Outcome.NotFound _ -> "absent";
          case Outcome.CasFailed _ -> "false";
          case Outcome.Unknown _ -> "UNKNOWN outcome";
          case Outcome.Failed(String message) -> "failed: " + message.split(":", 2)[0];
          case TransactionResult done when !done.succeeded() -> "false";
          case TransactionResult done ->
              done.results().stream()
                  .map(Narrator::result)
                  .filter(each -> !each.isEmpty())
                  .limit(MAX_CLAUSES)
                  .collect(joining(", "));
          default -> "";
        };
    return result.isEmpty() ? "" : " -> " + result;
  }

  private static String result(OperationResult result) {
    byte[] value = result.value();
    return value != null ? text(value) : result.found() ? "" : "absent";
  }

  /** The beginning of a key or value, without characters that could control a terminal. */
  private static String text(byte[] bytes) {
    String start = new String(bytes, 0, Math.min(bytes.length, 4 * MAX_TEXT_CHARS + 1), UTF_8);
    String shown =
        start.length() > MAX_TEXT_CHARS ? start.substring(0, MAX_TEXT_CHARS) + "..." : start;
    return shown.isEmpty() ? "\"\"" : shown.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?");
  }
}
