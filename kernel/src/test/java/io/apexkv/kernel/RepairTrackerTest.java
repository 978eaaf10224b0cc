package io.apexkv.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepairTrackerTest {

  private static final FileId FIRST = new FileId(FileId.Kind.WAL, 1);
  private static final FileId SECOND = new FileId(FileId.Kind.WAL, 2);

  private final KernelClock.Setter time = new KernelClock.Setter();
  private final TraceQueue traces = new TraceQueue();
  private final RepairTracker repairs = new RepairTracker(time.clock(), traces);

  private List<String> traced() {
    List<String> lines = new ArrayList<>();
    traces.emit(
        new SilentHost() {
          @Override
          public void trace(Trace event, long group, long first, long second) {
            lines.add(event + " " + group + " " + second);
          }
        });
    return lines;
  }

  @Test
  void aDamageCountsOnceForEachFileUntilItsPartAndGroupAreRepaired() {
    repairs.found(DamagedPart.LOG, 0, FIRST, 512);
    repairs.found(DamagedPart.LOG, 0, FIRST, 1024);
    repairs.found(DamagedPart.LOG, 0, SECOND, 4096);
    repairs.repaired(DamagedPart.LOG, 1);
    repairs.repaired(DamagedPart.SNAPSHOT, 0);
    assertFalse(repairs.isHealthy());
    assertEquals(List.of("DAMAGE_FOUND 0 512", "DAMAGE_FOUND 0 4096"), traced());

    time.set(7_000_000, 0);
    repairs.repaired(DamagedPart.LOG, 0);
    assertTrue(repairs.isHealthy());
    assertEquals(List.of("DAMAGE_REPAIRED 0 7", "DAMAGE_REPAIRED 0 7"), traced());
    assertEquals(2, repairs.foundCount());
    assertEquals(2, repairs.repairedCount());
  }

  @Test
  void anOwnedRowAndTheOthersOfItsFileDoNotCloseEachOther() {
    RepairTracker.Row row = repairs.own(DamagedPart.LOG, 0, FIRST, 512);
    repairs.found(DamagedPart.LOG, 0, FIRST, 1024);
    repairs.repaired(DamagedPart.LOG, 0);
    assertEquals(512, repairs.open().getFirst().offset());
    repairs.found(DamagedPart.LOG, 0, FIRST, 2048);
    row.repaired();
    assertEquals(2048, repairs.open().getFirst().offset());
  }

  @Test
  void aStuckRepairIsSaidOnce() {
    repairs.stuck(DamagedPart.STATE, 3);
    repairs.stuck(DamagedPart.STATE, 3);
    assertEquals(List.of("DAMAGE_FOUND 3 0", "REPAIR_STUCK 3 0"), traced());
    assertTrue(repairs.open().getFirst().isStuck());
  }

  @Test
  void aScrubLastsFromItsFirstReport() {
    time.set(1_000_000, 50);
    repairs.scrubbing(0, 100);
    time.set(4_000_000, 53);
    repairs.scrubbing(60, 100);
    assertTrue(repairs.isScrubbing());
    repairs.scrubbed(120);
    assertFalse(repairs.isScrubbing());
    assertEquals(List.of("SCRUBBED 0 3"), traced());
    assertEquals(53, repairs.lastScrubWallMillis());
  }

  @Test
  void aReportSurvivesTheWireAndLaterFieldsButNoCut() {
    time.set(1_000_000, 50);
    repairs.found(DamagedPart.LOG, 0, FIRST, 512);
    repairs.stuck(DamagedPart.STATE, 3);
    repairs.scrubbed(100);
    time.set(6_000_000, 57);
    repairs.scrubbing(10, 200);
    RepairReport report = repairs.report(List.of(2), true, false);
    assertEquals(new RepairReport.Scrubs(1, true, 10, 200, 7), report.scrubs());
    assertEquals(5, report.damages().getFirst().ageMillis());

    ByteBuffer bytes = report.encode();
    ByteBuffer longer = ByteBuffer.allocate(bytes.limit() + 9).put(bytes.duplicate()).clear();
    assertEquals(report, RepairReport.decode(longer));
    for (int length = 0; length < bytes.limit(); length++) {
      int rangesAt = bytes.limit() - Integer.BYTES;
      boolean isOlder = length == rangesAt || length == rangesAt - Long.BYTES;
      assertEquals(isOlder ? report : null, RepairReport.decode(bytes.slice(0, length)));
    }
  }

  @Test
  void aRepairThatResumesIsNotStuck() {
    repairs.stuck(DamagedPart.TABLE, 1);
    repairs.stuck(DamagedPart.TABLE, 2);
    repairs.resumed(1);
    assertEquals(
        List.of(false, true), repairs.open().stream().map(RepairTracker.Open::isStuck).toList());
  }

  @Test
  void aPlaceSurvivesItsTrace() {
    for (DamagedPart part : DamagedPart.values()) {
      DamageLocation nowhere = new DamageLocation(part, null);
      assertEquals(nowhere, DamageLocation.of(nowhere.code()));
      for (FileId.Kind kind : FileId.Kind.values()) {
        DamageLocation place = new DamageLocation(part, new FileId(kind, 1L << 40));
        assertEquals(place, DamageLocation.of(place.code()));
      }
    }
  }

  @Test
  void aReportThatOmitsRangesListsTheLostOnes() {
    ByteBuffer key = ByteBuffer.allocate(4096);
    CorruptRange lost = new CorruptRange(2, key, key, true, false);
    List<CorruptRange> all =
        new ArrayList<>(Collections.nCopies(10, new CorruptRange(1, key, key, false, false)));
    all.add(lost);
    List<CorruptRange> listed = repairs.report(List.of(), false, false).withRanges(all).ranges();
    assertTrue(listed.size() < all.size());
    assertEquals(lost, listed.getFirst());
  }
}
