package io.apexkv.sim.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.event.EventQueue;
import io.apexkv.sim.event.Latency;
import io.apexkv.sim.event.Luck;
import io.apexkv.sim.plan.CorruptionKind;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DiskDamageTest implements DiskListener {

  private static final int PAGE = DurableImage.PAGE_BYTES;
  private static final FileId FILE = new FileId(FileId.Kind.WAL, 1);
  private static final SectorRange MIDDLE = new SectorRange(FILE, PAGE, PAGE);

  private final EventQueue queue = new EventQueue();
  private final SimDisk disk = new SimDisk(queue, new Luck(1), 1, new Latency(1000, 1, 0, 1));
  private DiskStatus status = DiskStatus.OK;

  DiskDamageTest() {
    disk.attach(this);
    disk.install(
        FILE, ByteBuffer.allocate(3 * PAGE).put(page(0)).put(page(1)).put(page(2)).array());
    disk.list(0, 0, ByteBuffer.allocate(PAGE), 0, PAGE);
    queue.step();
  }

  @ParameterizedTest
  @EnumSource(CorruptionKind.class)
  void onlyTheNodeSeesDamage(CorruptionKind harm) {
    disk.damage().inject(harm, MIDDLE, new Prng(1));
    assertFalse(reads(1, page(1)));
    assertEquals(harm != CorruptionKind.MISSING, reads(0, page(0)));
    assertArrayEquals(page(1), disk.page(FILE, PAGE));
    assertEquals(List.of(FILE), disk.damage().files());
  }

  @ParameterizedTest
  @EnumSource(names = "MISSING", mode = EnumSource.Mode.EXCLUDE)
  void aDurableWriteMendsItsSectors(CorruptionKind harm) {
    disk.damage().inject(harm, MIDDLE, new Prng(1));
    write(1, true);
    assertTrue(reads(1, page(1)));
    assertFalse(disk.damage().touches(MIDDLE));
  }

  @Test
  void aLossOfPowerMayBringDamageBack() {
    TreeSet<Boolean> outcomes = new TreeSet<>();
    for (int round = 0; round < 20; round++) {
      disk.damage().inject(CorruptionKind.UNREADABLE, MIDDLE, new Prng(1));
      write(1, false);
      assertTrue(reads(1, page(1)) && disk.damage().touches(MIDDLE));
      disk.losePower();
      disk.attach(this);
      outcomes.add(reads(1, page(1)));
    }
    assertEquals(2, outcomes.size());
  }

  @Test
  void aWriteBehindTheEndLeavesZerosBeforeIt() {
    disk.damage().inject(CorruptionKind.TRUNCATED, MIDDLE, new Prng(1));
    write(2, true);
    assertTrue(reads(1, new byte[PAGE]) && reads(2, page(2)));
    assertTrue(disk.damage().touches(MIDDLE));
  }

  @Test
  void aMissingFileComesBackShortOnlyForTheProcessThatKnewIt() {
    disk.damage().inject(CorruptionKind.MISSING, MIDDLE, new Prng(1));
    assertEquals(List.of(), disk.files());
    write(0, true);
    assertTrue(reads(0, page(0)));
    assertFalse(reads(1, page(1)));
    disk.crash();
    disk.attach(this);
    write(1, true);
    assertEquals(DiskStatus.IO_ERROR, status);
  }

  @Test
  void aMissingFileIsExpectedUntilABootListsTheFiles() {
    list();
    disk.damage().inject(CorruptionKind.MISSING, MIDDLE, new Prng(1));
    list(); // a scrub, which may come after the WAL has released its copy
    assertEquals(List.of(FILE), disk.expectedFiles());
    disk.crash();
    disk.attach(this);
    list();
    assertEquals(List.of(), disk.expectedFiles());
  }

  private void list() {
    disk.list(queue.nowNanos(), 1, ByteBuffer.allocate(PAGE), 0, PAGE);
    queue.step();
  }

  private static byte[] page(int number) {
    byte[] page = new byte[PAGE];
    Arrays.fill(page, (byte) (1 + number));
    return page;
  }

  private void write(int number, boolean durable) {
    ByteBuffer buffer = ByteBuffer.wrap(page(number));
    disk.write(queue.nowNanos(), 1, FILE, (long) number * PAGE, buffer, 0, PAGE, durable);
    queue.step();
  }

  private boolean reads(int number, byte[] expected) {
    ByteBuffer buffer = ByteBuffer.allocate(PAGE);
    disk.read(queue.nowNanos(), 2, FILE, (long) number * PAGE, buffer, 0, PAGE);
    queue.step();
    return status == DiskStatus.OK && Arrays.equals(expected, buffer.array());
  }

  @Override
  public void diskDone(long ticket, DiskStatus ended, @Nullable ByteBuffer buffer, int length) {
    status = ended;
  }

  @Override
  public void becameDurable(FileId file, long offset, int length) {}

  @Override
  public void synced(FileId file) {}
}
