package io.apexkv.kernel.store.lsm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.Knob;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CompactionPickerTest {

  private final CompactionPicker picker =
      new CompactionPicker(Knob.COMPACTION_URGENT_RUNS.defaultValue());

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                   | runs, newest first          | disk low | compacted
          one run                  | 10                          | false    | 0
          seven equal flushes      | 10 10 10 10 10 10 10        | false    | 0
          eight equal flushes      | 10 10 10 10 10 10 10 10     | false    | 8
          a large old run stays    | 10 10 10 10 10 10 10 10 80  | false    | 8
          just below the ratio     | 64 10                       | false    | 0
          at the ratio             | 65 10                       | false    | 2
          the oldest due run wins  | 65 10 900 20 900            | false    | 4
          one run, low disk        | 4                           | true     | 0
          just below half          | 49 100                      | true     | 0
          half the size            | 50 100 400                  | true     | 2
          a run of one table       | 1 8 100                     | true     | 2
          a run of two tables      | 1 9 100                     | true     | 0
          """)
  void picksRunsBySize(String name, String runs, boolean isDiskLow, int expected) {
    long[] runBytes = Arrays.stream(runs.split(" ")).mapToLong(Long::parseLong).toArray();
    assertEquals(expected, picker.pick(runBytes, isDiskLow, 8), name);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # runs, compacted, throttle ratio, stalls
           0,  0,  0, false
          11,  0,  0, false
          12,  0,  1, false
          19,  0,  4, false
          20, 10,  5, false
          31, 10, 10, false
          32, 10, 11, true
          """)
  void boundsTheCountOfRunsThatDoubleInSize(int runs, int compacted, int ratio, boolean stalls) {
    long[] runBytes = new long[runs];
    Arrays.setAll(runBytes, i -> 100L << i);
    assertEquals(compacted, picker.pick(runBytes, false, 8));
    assertEquals(ratio, picker.throttleRatio(runs));
    assertEquals(stalls, picker.stallsFlushes(runs));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # garbage, total, disk low, full compaction
          160000, 480000, false, false
          160001, 480000, false, true
           50000,  50000, false, false
           30000, 480000, true,  false
           30001, 480000, true,  true
            3000,   3000, true,  false
          """)
  void boundsSpaceAmplification(long garbage, long total, boolean isDiskLow, boolean expected) {
    assertEquals(expected, picker.hasTooMuchGarbage(garbage, total, 50_000, isDiskLow));
  }
}
