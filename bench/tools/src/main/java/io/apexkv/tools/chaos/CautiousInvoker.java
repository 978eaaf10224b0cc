package io.apexkv.tools.chaos;

import io.apexkv.client.core.Outcome;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Writes nothing after an UNKNOWN outcome until a read is answered. So an outage of minutes leaves
 * one open write for each client in the history, not hundreds, which nobody could check. Used by
 * one client.
 */
final class CautiousInvoker implements Invoker {

  private static final long PAUSE_MILLIS = 50;

  private final Invoker connection;
  private final BooleanSupplier over;
  private boolean inDoubt;

  /**
   * @param over whether it is too late to go on
   */
  CautiousInvoker(Invoker connection, BooleanSupplier over) {
    this.connection = connection;
    this.over = over;
  }

  @Override
  public Outcome invoke(Invocation operation) throws InterruptedException {
    while (inDoubt) {
      if (over.getAsBoolean()) {
        return new Outcome.Failed("CLOSED: it was not sent");
      }
      inDoubt = !isAnswered(connection.invoke(new Invocation.Read(operation.key())));
      if (inDoubt) {
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
    }
    Outcome outcome = connection.invoke(operation);
    inDoubt = outcome instanceof Outcome.Unknown;
    return outcome;
  }

  static boolean isAnswered(Outcome outcome) {
    return !(outcome instanceof Outcome.Unknown || outcome instanceof Outcome.Failed);
  }
}
