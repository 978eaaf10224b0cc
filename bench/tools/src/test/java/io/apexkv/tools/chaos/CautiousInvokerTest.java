package io.apexkv.tools.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.apexkv.checker.history.ByteString;
import io.apexkv.client.core.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class CautiousInvokerTest {

  private static final Outcome UNKNOWN = new Outcome.Unknown("TIMEOUT: no answer came in time");
  private static final Invocation WRITE =
      new Invocation.Write(ByteString.of("k"), ByteString.of("v"));

  private final Deque<Outcome> outcomes = new ArrayDeque<>();
  private final List<String> asked = new ArrayList<>();

  @Test
  void inAnOutageOnlyReadsAreSentUntilOneIsAnswered() throws Exception {
    outcomes.addAll(List.of(UNKNOWN, UNKNOWN, UNKNOWN, new Outcome.NotFound(), new Outcome.Done()));
    CautiousInvoker invoker = new CautiousInvoker(this::answer, () -> false);
    assertEquals(UNKNOWN, invoker.invoke(WRITE));
    assertInstanceOf(Outcome.Done.class, invoker.invoke(WRITE));
    assertEquals(List.of("Write", "Read", "Read", "Read", "Write"), asked);
  }

  @Test
  void whatWasNotSentWhenItIsOverHasFailed() throws Exception {
    outcomes.add(UNKNOWN);
    CautiousInvoker invoker = new CautiousInvoker(this::answer, () -> true);
    assertEquals(UNKNOWN, invoker.invoke(WRITE));
    assertInstanceOf(Outcome.Failed.class, invoker.invoke(WRITE));
    assertEquals(List.of("Write"), asked);
  }

  private Outcome answer(Invocation operation) {
    asked.add(operation.getClass().getSimpleName());
    return outcomes.remove();
  }
}
