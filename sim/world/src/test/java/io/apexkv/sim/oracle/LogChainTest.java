package io.apexkv.sim.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class LogChainTest {
  private static LogChain logOf(int entries) {
    LogChain log = new LogChain();
    for (int index = 1; index <= entries; index++) {
      log.append(1, index);
    }
    return log;
  }

  @Test
  void logsThatSharePagesDoNotChangeEachOther() {
    for (int cut : new int[] {1, 255, 256, 257, 512, 600}) {
      LogChain original = logOf(700);
      LogChain copy = new LogChain();
      copy.copy(original, 600);
      copy.append(2, 0);
      assertEquals(701, original.firstDifference(logOf(700)));
      original.truncate(cut);
      original.append(3, 0);
      assertEquals(601, copy.firstDifference(logOf(700)));
      assertEquals(cut, original.firstDifference(copy));
    }
  }
}
