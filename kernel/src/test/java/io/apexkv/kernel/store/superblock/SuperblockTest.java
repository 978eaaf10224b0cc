package io.apexkv.kernel.store.superblock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.ClusterIdentity;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.RecentBoots;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.Superblock.HardState;
import io.apexkv.kernel.store.superblock.Superblock.Voter;
import io.apexkv.kernel.store.wal.ModelLog;
import io.apexkv.kernel.store.wal.WalNode;
import io.apexkv.kernel.wire.ClusterLevel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class SuperblockTest {

  private static final Superblock BLOCK =
      new Superblock(
          8,
          new ClusterId(0x0102030405060708L, 9),
          2,
          5,
          Superblock.IN_DOUBT,
          64,
          3,
          new LogFiles(7, 3, files(3, 1, 2, 4)),
          5L << 40 | 77,
          0,
          List.of(new Voter(1, 6L << 40 | 5, 900), new Voter(2, 0, 0), new Voter(3, 1L << 40, 7)),
          List.of(new HardState(1, 7, 2), new HardState(3, 9, 0)),
          LogMetadata.NONE,
          DirectoryLineage.NONE);

  @Test
  void onlyANewClusterAwaitsItsFoundingAlsoAfterABoot() {
    ClusterId cluster = new ClusterId(1, 2);
    assertTrue(
        Superblock.ofNewCluster(cluster, 1, 2).booted(1, DurabilityMode.DURABLE).awaitsFounding());
    // An older directory without a map looks like this, once a boot has lifted it.
    assertFalse(
        Superblock.formatted(cluster, 1, 2).booted(1, DurabilityMode.DURABLE).awaitsFounding());
    assertFalse(Superblock.joined(cluster, 4, 2).awaitsFounding());
  }

  @Test
  void theIndexOfARestrictionComesBack() {
    Superblock restricted =
        BLOCK
            .raisedTo(ClusterLevel.FOUR)
            .with(Superblock.ACCESS_RESTRICTED)
            .with(LogMetadata.NONE.withMapCommitTerm(3).withRestrictionIndex(20));
    assertEquals(restricted, decode(encode(restricted, new byte[0])).copy());
  }

  @Test
  void theIndexOfAFenceComesBack() {
    for (long restrictionIndex : new long[] {0, 20}) {
      LogMetadata notes =
          LogMetadata.NONE.withRestrictionIndex(restrictionIndex).withFenceIndex(30);
      Superblock fenced = BLOCK.raisedTo(ClusterLevel.FOUR).with(notes);
      assertEquals(fenced, decode(encode(fenced, new byte[0])).copy());
    }
  }

  @Test
  void aCopyOfAChangedClusterHasAHigherVersionAndComesBack() {
    Superblock changed =
        BLOCK
            .withMapCommitIndex(12)
            .withVoters(List.of(new Voter(2, 0, 0), new Voter(65_535, 1L << 40, 7, true, true)))
            .withHardStates(
                List.of(new HardState(0, 1, 2), new HardState(3, 9, 0, Life.after(70_000))));
    assertEquals(changed, decode(encode(changed, new byte[0])).copy());
    assertEquals(3, changed.version());
    assertEquals(2, BLOCK.version(), "older programs still read a cluster that never changed");
  }

  @Test
  void theGroupsWhoseDoubtHasEndedComeBack() {
    RecoveredGroups ended = new RecoveredGroups(List.of(0L, 9L, 1024L), List.of(3L));
    Superblock copy = BLOCK.with(Superblock.AT_LEVEL_2).with(ended);
    assertEquals(copy, decode(encode(copy, new byte[0])).copy());
    assertEquals(ended.withoutCrash(), BootRecord.readmitted(copy).endedDoubts());
  }

  @Test
  void theDescentComesBackAndItsVersionsGiveWayInAFullSlot() {
    ClusterIdentity identity = ClusterIdentity.NONE;
    RecentBoots boots = RecentBoots.NONE;
    for (int i = 1; i < 100; i++) {
      identity = identity.renewed(2L * i, i);
      boots = boots.with(i, i);
    }
    List<Long> versions = LongStream.range(0, Config.MAX_GROUPS).boxed().toList();
    DirectoryLineage descent = new DirectoryLineage(identity, boots, versions);
    Superblock risen = BLOCK.with(Superblock.AT_LEVEL_2).with(descent);
    assertEquals(risen, decode(encode(risen, new byte[0])).copy());

    Superblock full =
        many(8, Config.MAX_GROUPS)
            .with(Superblock.AT_LEVEL_2)
            .withLog(
                new LogFiles(1, 1, files(LongStream.rangeClosed(1, LogFiles.MAX_FILES).toArray())))
            .withVoters(LongStream.rangeClosed(1, 50).mapToObj(n -> new Voter(n, n, n)).toList());
    assertEquals(
        full.with(descent.withCommittedVersions(List.of())),
        decode(encode(full.with(descent), new byte[0])).copy());
  }

  @Test
  void aCopyComesBackAsItWasWritten() {
    assertEquals(BLOCK, decode(encode(BLOCK, new byte[0])).copy());
  }

  @Test
  void aFormattedDirectoryHasTwoCopiesThatBothCount() {
    Superblock first = Superblock.formatted(new ClusterId(1, 2), 3, 8);
    assertEquals(first, decodeSlot(encode(first, new byte[0]), 1).copy());
    Superblock second = first.withSequence(2);
    assertEquals(second, decodeSlot(encode(second, new byte[0]), 0).copy());
    assertEquals(List.of(), second.voters());
    assertEquals(0, second.bootCounter());
  }

  @Test
  void aCopyIsLaidOutAsDocumented() {
    byte[] bytes = encode(BLOCK, new byte[0]);
    ByteBuffer slot = ByteBuffer.wrap(bytes);
    String expected =
        """
        41505853 0002 0002 00000100 00000002 0000000000000008
        0102030405060708 0000000000000009 0000000000000002 0000000000000005
        00000040 00000003 0000000000000007 00000003 00000004 000005000000004d
        00000003 00000000 0000000000000000
        0000000000000001 0000060000000005 0000000000000384
        0000000000000002 0000000000000000 0000000000000000
        0000000000000003 0000010000000000 0000000000000007
        0000000000000001 0000000000000007 0000000000000002 0000000000000000
        0000000000000003 0000000000000009 0000000000000000 0000000000000000
        00000003 00000001 00000002 00000004
        """;
    byte[] content = new byte[256];
    slot.get(0, content);
    assertEquals(expected.replaceAll("\\s", ""), ModelLog.hex(content));
    for (int at = 256; at < 496; at++) {
      assertEquals(0, slot.get(at), "padding");
    }
    for (int sector = 0; sector < 8; sector++) {
      assertEquals(8, slot.getLong(512 * sector + 496));
      assertEquals(sector, slot.getInt(512 * sector + 504));
      assertEquals(checksum(bytes, sector), slot.getInt(512 * sector + 508));
    }
  }

  /** By the page alone: zeros for cluster and node, file, offset, then the sector. */
  private static int checksum(byte[] slot, int sector) {
    CRC32C crc = new CRC32C();
    ByteBuffer context = ByteBuffer.allocate(40);
    context.putLong(24, 1L << 56).putLong(32, 512L * sector);
    crc.update(context.array());
    crc.update(slot, 512 * sector, 508);
    return (int) crc.getValue();
  }

  @Test
  void aTornCopyIsNeitherIntactNorDamage() {
    Superblock older = many(6, 100);
    Superblock newer = many(8, 200);
    byte[] before = encode(older, new byte[0]);
    byte[] after = encode(newer, before);
    int sectors = Sectors.sectoredBytes(104 + 32 * 200 + 4) / 512;
    for (int missing = 0; missing < sectors; missing++) {
      byte[] torn = after.clone();
      System.arraycopy(before, 512 * missing, torn, 512 * missing, 512);
      SuperblockSlot slot = decode(torn);
      assertNull(slot.copy(), "sector " + missing);
      assertEquals(-1, slot.damagedAt());
      assertEquals(8, slot.highestSequence());
    }
  }

  @Test
  void anyFlippedBitOfACopyIsDamageAtItsSector() {
    byte[] bytes = encode(many(8, 30), new byte[0]);
    for (int bit = 0; bit < 4096 * 8; bit += 7) {
      byte[] flipped = bytes.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      SuperblockSlot slot = decode(flipped);
      assertNull(slot.copy());
      assertEquals(bit / 8 / 512 * 512L, slot.damagedAt());
    }
  }

  @Test
  void aLaterVersionIsNamed() {
    ByteBuffer slot = ByteBuffer.wrap(encode(BLOCK, new byte[0]));
    slot.putShort(4, (short) 9);
    Sectors.ofSuperblock().stamp(Superblock.FILE, 0, slot, 0, 4096, 8);
    SuperblockSlot decoded = decode(slot.array());
    assertNull(decoded.copy());
    assertEquals(9, decoded.otherVersion());
  }

  @Test
  void aSlotOfZerosHoldsNothing() {
    SuperblockSlot slot = decode(new byte[Superblock.SLOT_BYTES]);
    assertNull(slot.copy());
    assertEquals(-1, slot.damagedAt());
    assertEquals(0, slot.highestSequence());
    assertEquals(0, slot.sequence());
  }

  @Test
  void rowsThatContradictThemselvesAreNoCopy() {
    assertNull(afterPut(12, 4)); // rows that the length does not hold
    assertNull(afterPut(72, 5)); // more segments than files
    assertNull(afterPut(76, 3)); // files
    assertNull(afterPut(88, 2)); // voters
    assertNull(afterPut(88, -1));
    int secondRow = 104 + 3 * 24 + 32;
    assertNull(afterPut(secondRow + 4, 1)); // a group twice
    assertNotNull(afterPut(secondRow + 4, 9)); // ids have gaps
    assertNotNull(afterPut(56, 65)); // another number of partitions
  }

  @Test
  void aSlotHasRoomForAllGroupsAndFiles() {
    LogFiles log =
        new LogFiles(1, 1, files(LongStream.rangeClosed(1, LogFiles.MAX_FILES).toArray()));
    List<Voter> voters = LongStream.rangeClosed(1, 9).mapToObj(n -> new Voter(n, n, n)).toList();
    Superblock block = many(8, Config.MAX_GROUPS).withLog(log).withVoters(voters);
    assertEquals(block, decode(encode(block, new byte[0])).copy());
  }

  @Test
  void theNextSequenceIsAboveAllSeenAndSparesTheIntactCopy() {
    assertEquals(9, SuperblockStore.nextSequence(8, 8));
    assertEquals(11, SuperblockStore.nextSequence(8, 9));
    assertEquals(13, SuperblockStore.nextSequence(8, 11));
    assertEquals(13, SuperblockStore.nextSequence(8, 12));
    assertEquals(8, SuperblockStore.nextSequence(7, 3));
  }

  private static @Nullable Superblock afterPut(int offset, int value) {
    ByteBuffer slot = ByteBuffer.wrap(encode(BLOCK, new byte[0]));
    slot.putInt(offset, value);
    Sectors.ofSuperblock().stamp(Superblock.FILE, 0, slot, 0, 4096, 8);
    return decode(slot.array()).copy();
  }

  private static Superblock many(long sequence, int rows) {
    List<HardState> states = new ArrayList<>();
    for (int group = 1; group <= rows; group++) {
      states.add(new HardState(group, sequence, group));
    }
    return new Superblock(
        sequence,
        new ClusterId(1, 2),
        3,
        4,
        0,
        1024,
        1024,
        new LogFiles(1, 1, files(1)),
        0,
        0,
        List.of(),
        states,
        LogMetadata.NONE,
        DirectoryLineage.NONE);
  }

  private static List<FileId> files(long... ids) {
    return LongStream.of(ids).mapToObj(WalNode::segment).toList();
  }

  private static byte[] encode(Superblock block, byte[] before) {
    byte[] slot = before.length == 0 ? new byte[Superblock.SLOT_BYTES] : before.clone();
    block.encode(ByteBuffer.wrap(slot), 0);
    return slot;
  }

  private static SuperblockSlot decode(byte[] slot) {
    return decodeSlot(slot, 0);
  }

  private static SuperblockSlot decodeSlot(byte[] slot, int number) {
    return SuperblockSlot.decode(ByteBuffer.wrap(slot.clone()), 0, number);
  }
}
