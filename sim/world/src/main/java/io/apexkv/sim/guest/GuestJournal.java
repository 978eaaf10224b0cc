package io.apexkv.sim.guest;

import io.apexkv.checker.history.ByteString;
import io.apexkv.checker.history.ByteStrings;
import io.apexkv.checker.history.History;
import io.apexkv.checker.history.HistoryBuilder;
import io.apexkv.checker.history.Model;
import io.apexkv.checker.linearizability.Anomaly;
import io.apexkv.checker.linearizability.CheckResult;
import io.apexkv.checker.linearizability.Explanation;
import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.client.Journal;
import io.apexkv.sim.oracle.Linearizable;
import io.apexkv.sim.world.Violation;

/** The history of all clients of a run, and the checker's verdict on it. */
final class GuestJournal {

  /** Pages find the client of a process above these bits. */
  private static final int CLIENT_SHIFT = 8;

  private final ByteStrings.Interned keys = new ByteStrings.Interned();
  private final ByteStrings.Interned values = new ByteStrings.Interned();
  private final ValueText texts = new ValueText();
  private final HistoryBuilder builder = new HistoryBuilder(keys, values);
  private Journal.@Nullable Listener listener;
  private long begun;
  private long endedOk;

  void listen(Journal.Listener newListener) {
    listener = newListener;
  }

  History history() {
    return builder.build();
  }

  /** Writes the first value of a key. It is no work of a client, so it is not counted. */
  void initially(String key, Object value) {
    of(0).write(key, value).ok();
    begun--;
    endedOk--;
  }

  /** Whether a client has begun an operation. */
  boolean isUsed() {
    return begun > 0;
  }

  /** Operations of clients that ended with {@code ok}. */
  long endedOk() {
    return endedOk;
  }

  /** The part of a client, counted from 0. */
  ClientHistory of(int client) {
    int process = client << CLIENT_SHIFT;
    return new ClientHistory() {
      @Override
      public Read read(String key) {
        return new Entry(process, builder.invokeRead(process, key(key)));
      }

      @Override
      public Write write(String key, Object value) {
        return new Entry(process, builder.invokeWrite(process, key(key), value(value)));
      }

      @Override
      public Swap swap(String key, @Nullable Object expected, @Nullable Object value) {
        return new Entry(
            process, builder.invokeCas(process, key(key), value(expected), value(value)));
      }
    };
  }

  /** Throws a {@link Violation} unless the checker finds an order of all operations. */
  void judge() {
    History history = history();
    CheckResult result = Linearizable.result(history);
    if (result.verdict() == Verdict.UNKNOWN) {
      throw new Violation(
          "undecided",
          "the checker gave up. Use more keys, fewer clients, or fewer unknown operations.");
    }
    if (result.verdict() == Verdict.NOT_LINEARIZABLE) {
      throw new Violation(
          new Linearizable().name(),
          history.keyName(result.brokenKeys().getFirst())
              + " is not linearizable"
              + result.violation().map(anomaly -> reason(history, anomaly)).orElse(""));
    }
  }

  private static String reason(History history, Anomaly anomaly) {
    Explanation words = new Explanation(history, Model.REGISTER, "event");
    int culprit = anomaly.culprit();
    return ": \""
        + words.requestAndAnswer(culprit)
        + "\" of client "
        + ((history.process(culprit) >> CLIENT_SHIFT) + 1)
        + (anomaly.prefixOrder().isEmpty()
            ? " cannot be the first operation"
            : " cannot follow \""
                + words.requestAndAnswerBefore(anomaly.prefixOrder().getLast(), culprit)
                + "\"");
  }

  private int key(String key) {
    return keys.id(ByteString.of(key));
  }

  private long value(@Nullable Object value) {
    return value == null ? History.ABSENT : values.id(ByteString.of(texts.of(value)));
  }

  /** One operation. A client sees only the interface of its kind. */
  private final class Entry implements ClientHistory.Read, ClientHistory.Write, ClientHistory.Swap {
    private final int operation;

    Entry(int process, int operation) {
      this.operation = operation;
      begun++;
      if (listener != null) {
        listener.invoked(operation, process);
      }
    }

    @Override
    public void ok(@Nullable Object value) {
      builder.okRead(operation, value(value));
      succeeded();
    }

    @Override
    public void ok() {
      builder.ok(operation);
      succeeded();
    }

    @Override
    public void ok(boolean swapped) {
      builder.okCas(operation, swapped);
      succeeded();
    }

    @Override
    public void failed() {
      builder.fail(operation);
      returned();
    }

    @Override
    public void unknown() {
      builder.info(operation);
      returned();
    }

    private void succeeded() {
      endedOk++;
      returned();
    }

    private void returned() {
      if (listener != null) {
        listener.returned(operation);
      }
    }
  }
}
