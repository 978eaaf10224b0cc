package io.apexkv.sim.marks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Trace;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.Features;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("check")
class RarePathTest {

  @Test
  void everythingThatAKernelReportsIsOneMark() {
    List<String> labels = Features.MARKS.stream().map(Mark::label).toList();
    assertEquals(labels, labels.stream().distinct().toList());
    for (Trace event : Trace.values()) {
      // No plan has a program below level 4.
      assertEquals(event != Trace.PEER_TOO_OLD, labels.contains(Mark.labelOf(event)), event::name);
    }
  }

  @Test
  void everyMarkIsEnabledBySomeSeedsInAHundred() {
    for (Mark path : Features.MARKS) {
      assertTrue(
          LongStream.rangeClosed(1, 100).mapToObj(Features::plan).anyMatch(path::isEnabledBy),
          path::label);
    }
  }

  @Test
  void aMarkIsNotEnabledWhereItsFaultsAreOff() {
    for (long seed = 1; seed <= 50; seed++) {
      Plan calm = Features.plan(seed).without(List.of(FaultKind.values()));
      assertFalse(RarePath.TRUNCATED.isEnabledBy(calm));
      assertFalse(RarePath.CRASH_WITH_WRITE_PENDING.isEnabledBy(calm));
      assertFalse(RarePath.FRAME_DROPPED.isEnabledBy(calm));
      assertTrue(RarePath.LEADER.isEnabledBy(calm));
    }
  }

  /** With {@code -Dapex.updateManual=true} this test writes the table. */
  @Test
  void theTableOfMarksHasExactlyTheMarksWithTheirStories() throws IOException {
    Path page = Path.of("..", "marks.md");
    String text = Files.readString(page);
    StringBuilder expected = new StringBuilder(text.substring(0, text.indexOf("| mark |")));
    expected.append("| mark | what happened |\n|---|---|\n");
    for (Mark mark : Features.MARKS) {
      expected.append("| ").append(mark.label()).append(" | ").append(mark.story()).append(" |\n");
    }
    if (Boolean.getBoolean("apex.updateManual")) {
      Files.writeString(page, expected);
    }
    assertEquals(
        expected.toString(),
        Files.readString(page),
        "sim/marks.md is out of date. Run this test with -Dapex.updateManual=true.");
  }
}
