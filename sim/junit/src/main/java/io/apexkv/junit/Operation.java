package io.apexkv.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.Transaction.Clause;
import io.apexkv.kernel.wire.ClauseKind;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A client's request, decoded for faults and messages.
 *
 * @param clauses empty unless the request names keys of the default keyspace
 */
record Operation(ClientRequest request, List<Clause> clauses) {

  static Operation of(ClientRequest request) {
    Transaction meaning = request.meaning();
    return new Operation(request, meaning == null ? List.of() : meaning.clauses());
  }

  boolean isWrite() {
    return request.isWrite();
  }

  /** Equal for requests that differ only in keys and values, which may be random. */
  String shape() {
    return (isWrite() ? "write " : "read ") + clauses.stream().map(Clause::kind).toList();
  }

  /** Whether it takes, renews or releases a lock, or renews a lease. */
  boolean isOnLock() {
    return has(ClauseKind.LOCK, ClauseKind.RENEW_LOCK, ClauseKind.UNLOCK, ClauseKind.RENEW);
  }

  /** The longest TTL that it sets; 0 if none. */
  long ttlMillis() {
    return only(ClauseKind.LOCK, ClauseKind.GRANT, ClauseKind.PUT, ClauseKind.EXPIRE)
        .mapToLong(Clause::number)
        .max()
        .orElse(0);
  }

  List<String> writtenKeys() {
    return clauses.stream()
        .filter(clause -> clause.kind().writes())
        .map(clause -> new String(clause.key(), UTF_8))
        .toList();
  }

  boolean has(ClauseKind... kinds) {
    return only(kinds).findAny().isPresent();
  }

  Stream<Clause> only(ClauseKind... kinds) {
    Set<ClauseKind> wanted = Set.of(kinds);
    return clauses.stream().filter(clause -> wanted.contains(clause.kind()));
  }
}
