package io.apexkv.sim.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.sim.campaign.MarkTally;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnreachedLimitsTest {

  @Test
  void theReportNamesOnlyLimitsWithoutAHit() {
    StringWriter text = new StringWriter();
    MarkTable.print(
        new PrintWriter(text),
        List.of(
            new MarkTally("split vote", "", 25, 3, 0, 0),
            new MarkTally("limit lookup-bytes", "", 25, 3, 0, 0),
            new MarkTally("limit backup-bytes", "", 25, 0, 0, 0),
            new MarkTally("limit apply-bytes", "", 25, 3, 1, 7)),
        3);
    assertEquals(
        "limits never reached: backup-bytes, lookup-bytes",
        text.toString().lines().toList().getLast());
  }
}
