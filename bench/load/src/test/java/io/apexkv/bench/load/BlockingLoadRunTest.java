package io.apexkv.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BlockingLoadRunTest {

  private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

  private final AtomicLong made = new AtomicLong();
  private final Runnable call = made::incrementAndGet;

  @Test
  void allThreadsTogetherMakeTheWantedCalls() throws Exception {
    assertNull(BlockingLoadRun.repeat(Collections.nCopies(7, call), 1000, "test", _ -> {}));
    assertEquals(1000, made.get());
  }

  @Test
  void everyCallIsAnAnswerButOnlyThoseInTheMeasurementAreOperations() throws Exception {
    Measurement measured = measure(List.of(call, call), Loads.of(2, 1, 1));
    assertEquals(made.get(), measured.answers());
    assertTrue(measured.operations() <= measured.answers());
    assertEquals(measured.operations(), measured.latency().getTotalCount());
    assertEquals(measured.operations(), Arrays.stream(measured.perMilli()).asLongStream().sum());
    assertEquals(0, measured.errors());
  }

  @Test
  void aCallThatThrowsEndsAllThreadsAndCallsOfTheWarmUpDoNotCount() throws Exception {
    Runnable failing =
        () -> {
          if (made.get() > 10) {
            throw new IllegalStateException("refused");
          }
        };
    Load load = Loads.of(2, 1, 1);
    Measurement measured = measure(List.of(call, failing), load.during(HOUR_NANOS, load.nanos()));
    assertEquals("1 errors: refused", measured.trouble());
    assertEquals(0, measured.operations());
    assertEquals("refused", BlockingLoadRun.repeat(List.of(failing), 5, "test", _ -> {}));
  }

  private static Measurement measure(List<Runnable> calls, Load load) throws Exception {
    return BlockingLoadRun.measure(calls, List.of(), "test", load, _ -> {});
  }
}
