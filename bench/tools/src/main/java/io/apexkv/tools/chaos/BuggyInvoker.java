package io.apexkv.tools.chaos;

import io.apexkv.client.core.Outcome;
import java.util.function.BooleanSupplier;

/**
 * Has the bug {@link ClientBug#RETRY_UNDER_NEW_SESSION}, and reports all its attempts as one
 * operation.
 */
final class BuggyInvoker implements Invoker {

  private final Sessions sessions;
  private final Wait wait;
  private final BooleanSupplier over;
  private Session session;

  /** Opens sessions. */
  interface Sessions {
    /** A session that was never used. */
    Session open();
  }

  /** Asks under one session. */
  interface Session extends Invoker {
    /** It will not be used any more. */
    void end();
  }

  /** How it spends the time before it tries again. */
  interface Wait {
    void pause() throws InterruptedException;
  }

  /**
   * @param over whether it is too late to try again
   */
  BuggyInvoker(Sessions sessions, Wait wait, BooleanSupplier over) {
    this.sessions = sessions;
    this.wait = wait;
    this.over = over;
    session = sessions.open();
  }

  @Override
  public Outcome invoke(Invocation operation) throws InterruptedException {
    Outcome outcome = session.invoke(operation);
    while (outcome instanceof Outcome.Unknown && !over.getAsBoolean()) {
      session.end();
      wait.pause();
      session = sessions.open();
      outcome = session.invoke(operation);
    }
    return outcome;
  }
}
