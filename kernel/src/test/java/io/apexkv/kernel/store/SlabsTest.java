package io.apexkv.kernel.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.kit.HeapMemory;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class SlabsTest {

  private static final int CHUNK_BYTES = 64 << 10;

  private record Slot(long address, int bytes, byte filler) {}

  @Property(tries = 200)
  void slotsNeverOverlapAndAllMemoryComesBack(@ForAll long seed) {
    Prng prng = new Prng(seed);
    HeapMemory memory = new HeapMemory(CHUNK_BYTES, 1 + (int) prng.below(30));
    Slabs slabs = new Slabs(memory);
    List<Slot> slots = new ArrayList<>();
    for (int step = 0; step < 500; step++) {
      if (prng.chance(3, 5)) {
        int bytes = 1 + (int) prng.below(1L << prng.below(17));
        Slot slot = new Slot(slabs.allocate(bytes), bytes, (byte) step);
        fill(slabs, slot);
        slots.add(slot);
      } else if (!slots.isEmpty()) {
        Slot slot = slots.remove((int) prng.below(slots.size()));
        assertIntact(slabs, slot);
        slabs.free(slot.address);
      }
    }
    for (Slot slot : slots) {
      assertIntact(slabs, slot);
      slabs.free(slot.address);
    }
    assertTrue(slabs.heldChunks() <= 1, "chunks left: " + slabs.heldChunks());
    assertEquals(memory.taken(), slabs.heldChunks());
    assertEquals(0, memory.overflow());
  }

  @Test
  void whatOneSizeLeavesAnotherMayUse() {
    HeapMemory memory = new HeapMemory(CHUNK_BYTES, 4);
    Slabs slabs = new Slabs(memory);
    for (int bytes = 16; bytes <= CHUNK_BYTES; bytes = bytes * 5 / 4) {
      List<Long> addresses = new ArrayList<>();
      while (addresses.size() < 4 * slotsInChunk(bytes)) {
        addresses.add(slabs.allocate(bytes));
      }
      assertEquals(0, memory.overflow(), "slots of " + bytes);
      for (long address : addresses) {
        slabs.free(address);
      }
    }
    assertEquals(1, memory.taken());
  }

  private static long slotsInChunk(int bytes) {
    SizeClasses classes = new SizeClasses(CHUNK_BYTES, 2);
    int sizeClass = SizeClasses.classOf(bytes);
    return (4L >> classes.slabOrder(sizeClass)) * classes.slabSlots(sizeClass);
  }

  private static MemoryDemand growth(MemoryDemand.Kind kind, int bytes) {
    return new MemoryDemand().set(kind, bytes, bytes);
  }

  /** Allocates slots of 2 KiB as long as a leader would accept them. */
  private static List<Long> store(Slabs slabs, MemoryDemand.Kind kind) {
    List<Long> slots = new ArrayList<>();
    while (slabs.hasRoomFor(growth(kind, 2048))) {
      slots.add(slabs.allocate(2048));
    }
    return slots;
  }

  @Test
  void valuesLeaveTheReserveHelpLeavesHalfOfItAndUpkeepNothing() {
    Slabs slabs = new Slabs(new HeapMemory(CHUNK_BYTES, 3), 3, 2 * CHUNK_BYTES);
    assertEquals(32, store(slabs, MemoryDemand.Kind.VALUE).size());
    assertEquals(32, store(slabs, MemoryDemand.Kind.HELP).size());
    assertFalse(slabs.isShort());
    for (int slot = 0; slot < 33; slot++) {
      assertTrue(slabs.hasRoomFor(growth(MemoryDemand.Kind.UPKEEP, 2048)));
      assertEquals(0, slabs.overflowBytes());
      slabs.allocate(2048);
      assertTrue(slabs.isShort());
    }
    assertTrue(slabs.isOverdrawn());
    assertEquals(CHUNK_BYTES, slabs.overflowBytes());
  }

  @Test
  void aDeletionMakesRoomForItsOwnSizeThoughNoBlockIsFree() {
    Slabs slabs = new Slabs(new HeapMemory(CHUNK_BYTES, 3), 3, CHUNK_BYTES);
    slabs.free(store(slabs, MemoryDemand.Kind.VALUE).getFirst());
    assertFalse(slabs.hasRoomFor(growth(MemoryDemand.Kind.VALUE, 4096)));
    assertEquals(1, store(slabs, MemoryDemand.Kind.VALUE).size());
  }

  @Test
  void whatIsAcceptedOrStillToBeLoadedCountsAsStored() {
    Slabs slabs = new Slabs(new HeapMemory(CHUNK_BYTES, 3), 3, CHUNK_BYTES);
    MemoryDemand chunk = growth(MemoryDemand.Kind.VALUE, CHUNK_BYTES);
    slabs.accept(CHUNK_BYTES);
    assertFalse(slabs.hasRoomFor(chunk));
    slabs.settle(CHUNK_BYTES);
    slabs.setUnloadedBytes(CHUNK_BYTES + 1);
    assertFalse(slabs.hasRoomFor(chunk));
    slabs.setUnloadedBytes(CHUNK_BYTES);
    assertTrue(slabs.hasRoomFor(chunk));
  }

  @Test
  void memoryThatTheMachineDoesNotGiveIsNoRoom() {
    HeapMemory memory = new HeapMemory(CHUNK_BYTES, 4);
    memory.givesAtMost(2);
    assertTrue(store(new Slabs(memory, 4, 0), MemoryDemand.Kind.VALUE).size() <= 2 * 32);
    assertEquals(0, memory.overflow());
  }

  @Test
  void anEntryWaitsOnlyIfMemoryIsNearlyUsedUpAndSomeIsComing() {
    Slabs slabs = new Slabs(new HeapMemory(CHUNK_BYTES, 2), 2, CHUNK_BYTES);
    boolean[] requestMemory = {true};
    slabs.getReliefFrom(
        new MemoryReclaimer() {
          @Override
          public boolean requestMemory() {
            return requestMemory[0];
          }
        });
    slabs.allocate(CHUNK_BYTES);
    assertFalse(slabs.awaitsRelief());
    slabs.allocate(CHUNK_BYTES);
    assertTrue(slabs.awaitsRelief());
    requestMemory[0] = false;
    assertFalse(slabs.awaitsRelief());
  }

  private static void fill(Slabs slabs, Slot slot) {
    for (int index = 0; index < slot.bytes; index++) {
      slabs.buffer(slot.address).put(Blocks.offset(slot.address) + index, slot.filler);
    }
  }

  private static void assertIntact(Slabs slabs, Slot slot) {
    for (int index = 0; index < slot.bytes; index++) {
      if (slabs.buffer(slot.address).get(Blocks.offset(slot.address) + index) != slot.filler) {
        assertEquals(-1, index, "a slot was overwritten at this index");
      }
    }
  }
}
