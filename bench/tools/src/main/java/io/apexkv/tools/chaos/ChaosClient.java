package io.apexkv.tools.chaos;

import io.apexkv.client.core.Outcome;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;

/** One client: asks, records, and asks again, until it is told to end. */
final class ChaosClient implements Callable<Void> {

  private final Invoker invoker;
  private final Script script;
  private final OperationPace pace;
  private final HistoryRecorder recorder;
  private final FailoverMeter meter;
  private final BooleanSupplier over;

  /** What a client does, one operation after another. */
  interface Script {
    /** The next operation. */
    Invocation next();

    /** How an operation ended. */
    default void saw(Invocation operation, Outcome outcome) {}
  }

  ChaosClient(
      Invoker invoker,
      Script script,
      OperationPace pace,
      HistoryRecorder recorder,
      FailoverMeter meter,
      BooleanSupplier over) {
    this.invoker = invoker;
    this.script = script;
    this.pace = pace;
    this.recorder = recorder;
    this.meter = meter;
    this.over = over;
  }

  @Override
  public Void call() throws InterruptedException {
    int process = recorder.newProcess();
    while (!over.getAsBoolean()) {
      pace.await();
      Invocation operation = script.next();
      recorder.invoked(process, operation);
      Outcome outcome = invoker.invoke(operation);
      recorder.returned(process, operation, outcome);
      script.saw(operation, outcome);
      switch (outcome) {
        case Outcome.Unknown open -> process = recorder.newProcess();
        case Outcome.Failed no -> pace.calmDown();
        default -> {
          if (operation.isWrite()) {
            meter.acknowledged();
          }
        }
      }
    }
    return null;
  }
}
