package io.apexkv.cli.repl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.console.shell.ShutdownHooks;
import io.apexkv.console.text.Screen;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Waits for a lock by renewing its ticket. So the lock has its whole time to live when the token is
 * printed, and Ctrl-C gives the ticket up.
 */
final class LockTurn {

  private static final long PAUSE_MILLIS = 100;
  private static final String INTERRUPTED = "INTERRUPTED: the wait for the lock was given up";

  private LockTurn() {}

  /** Runs LOCK; the outcome is that of the last request. */
  static Outcome await(Statement.Transact lock, Interpreter.Target target, Screen screen) {
    Outcome outcome = target.ask(lock.request());
    if (!(outcome instanceof TransactionResult ticket) || ticket.get(0).number() == 0) {
      return outcome;
    }
    if (screen.terminal()) {
      screen.err().println("Waiting for the lock. Ctrl-C gives up.");
      screen.err().flush();
    }
    Transaction.Clause clause = lock.clauses().getFirst();
    String name = new String(clause.key(), UTF_8);
    long token = ticket.get(0).version();
    Runnable giveUp =
        () -> target.ask(ClientRequest.transact(new Transaction().dropTicket(name, token)));
    Thread hook = new Thread(giveUp);
    Runtime.getRuntime().addShutdownHook(hook);
    outcome = renew(new Transaction().renewTicket(name, token), clause.number(), target);
    if (!ShutdownHooks.remove(hook)) {
      return new Outcome.Failed(INTERRUPTED); // the hook is running
    }
    if (!(outcome instanceof TransactionResult)) {
      giveUp.run();
    }
    return outcome;
  }

  private static Outcome renew(
      Transaction renewal, long timeToLiveMillis, Interpreter.Target target) {
    Outcome outcome;
    do {
      long pauseMillis = Math.min(PAUSE_MILLIS, timeToLiveMillis / 3);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
      if (Thread.interrupted()) {
        return new Outcome.Failed(INTERRUPTED);
      }
      outcome = target.ask(ClientRequest.transact(renewal));
    } while (outcome instanceof TransactionResult result && result.get(0).number() > 0);
    return outcome instanceof TransactionResult last && !last.get(0).found()
        ? new Outcome.Failed("TIMEOUT: the ticket expired while it waited; give it a longer time")
        : outcome;
  }
}
