package io.apexkv.cli.repl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Waits for a lock by renewing its ticket. So the lock has its whole time to live when the token is
 * printed, and the ticket expires by itself if the user gives up.
 */
final class LockTurn {

  private static final long PAUSE_MILLIS = 100;

  private LockTurn() {}

  /** Runs LOCK; the outcome is that of the last request. */
  static Outcome await(Statement.Transact lock, Interpreter.Target target) {
    Transaction.Clause clause = lock.clauses().getFirst();
    String name = new String(clause.key(), UTF_8);
    Outcome outcome = target.ask(lock.request());
    while (outcome instanceof TransactionResult result && result.get(0).number() > 0) {
      LockSupport.parkNanos(
          TimeUnit.MILLISECONDS.toNanos(Math.min(PAUSE_MILLIS, clause.number() / 3)));
      Transaction renewal = new Transaction().renewLock(name, result.get(0).version());
      outcome = target.ask(ClientRequest.transact(renewal));
    }
    return outcome instanceof TransactionResult last && !last.get(0).found()
        ? new Outcome.Failed("TIMEOUT: the ticket expired while it waited; give it a longer time")
        : outcome;
  }
}
