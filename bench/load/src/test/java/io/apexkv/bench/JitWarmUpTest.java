package io.apexkv.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Measurement;
import java.io.IOException;
import java.util.List;
import java.util.function.IntPredicate;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class JitWarmUpTest {

  private static final Load ROUND = Preset.PUT_32.during(0, 2);

  private int rounds;
  private long compilerNanos;

  private void warmUp(IntPredicate compilesInRound) throws IOException {
    JitWarmUp.run(
        () -> compilerNanos,
        () -> {
          compilerNanos += ROUND.nanos() / (compilesInRound.test(++rounds) ? 2 : 100);
          return new Measurement(
              "put", ROUND, 1, ROUND.nanos(), 1, 0, null, new Histogram(1), new int[0], List.of());
        });
  }

  @Test
  void endsAfterTwoIdleRoundsInARow() throws IOException {
    warmUp(round -> round <= 3 || round == 5);
    assertEquals(7, rounds);
  }

  @Test
  void timesOutIfTheCompilersStayBusy() throws IOException {
    warmUp(_ -> true);
    assertEquals(45, rounds);
  }
}
