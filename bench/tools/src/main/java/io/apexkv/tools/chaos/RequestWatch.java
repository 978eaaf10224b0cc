package io.apexkv.tools.chaos;

import io.apexkv.client.core.Outcome;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Notes the slowest request of many clients, and the first that had no definite answer. */
final class RequestWatch {
  private final AtomicLong slowestNanos = new AtomicLong();
  private final AtomicReference<String> firstFailure = new AtomicReference<>("");

  /** The same invoker, watched. */
  Invoker around(Invoker invoker) {
    return operation -> {
      long beganNanos = System.nanoTime();
      Outcome outcome = invoker.invoke(operation);
      slowestNanos.accumulateAndGet(System.nanoTime() - beganNanos, Math::max);
      switch (outcome) {
        case Outcome.Failed failed -> firstFailure.compareAndSet("", failed.message());
        case Outcome.Unknown unknown -> firstFailure.compareAndSet("", unknown.message());
        default -> {}
      }
      return outcome;
    };
  }

  long slowestNanos() {
    return slowestNanos.get();
  }

  /** Its message; empty if there was none. */
  String firstFailure() {
    return String.valueOf(firstFailure.get());
  }
}
