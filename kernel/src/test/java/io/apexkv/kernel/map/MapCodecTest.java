package io.apexkv.kernel.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.ClusterIdentity;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.map.ClusterMap.Policy;
import io.apexkv.kernel.swim.Opinion;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes of {@code docs/reference/map-format.md}. */
class MapCodecTest {

  private static final List<Member> THREE =
      List.of(new Member(1, "a:1"), new Member(2, "b:2"), new Member(300, "c:3"));

  private static final List<MapChange> CHANGES =
      List.of(
          new MapChange.Join("[::1]:7004", "rack", 150, -1),
          new MapChange.Leave(4),
          new MapChange.Replace(65_535),
          new MapChange.Relabel(2, "", 1500),
          new MapChange.SetPolicy(new Policy(5, 300_000)),
          new MapChange.Stay(4),
          new MapChange.Move(2, "h:9"),
          new MapChange.SetPolicy(new Policy(3, 300_000, 2)),
          new MapChange.EnableCrossPartitionTransactions());

  private static final List<Opinion> OPINIONS =
      List.of(
          new Opinion(1, Opinion.State.ALIVE, 0, List.of()),
          new Opinion(301, Opinion.State.DEAD, 86_400_000, List.of(1, 2)));

  /** With a joint configuration, and a learner on a server that has no row. */
  private static ClusterMap moving() {
    List<Row> reported =
        List.of(
            new Row(1, 1, true, true),
            new Row(2, 2, false, true),
            Row.learner(7, 65_536),
            Row.voter(301, 1L << 39));
    return ClusterMap.ofFounders(THREE, 2)
        .with(new ServerRow(301, "d:4", "b", 1500, ServerRow.State.LOST, Long.MIN_VALUE))
        .with(
            new Assignment(
                2,
                List.of(Row.voter(301, 1L << 39), Row.learner(1, 1)),
                new Configuration(Long.MAX_VALUE, reported),
                Assignment.Reason.SHARE));
  }

  private static @Nullable ClusterMap mapOf(String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
    return MapCodec.decodeMap(ByteBuffer.wrap(bytes), 0, bytes.length);
  }

  @Test
  void whatIsWrittenIsReadBackFromTheMiddleOfABuffer() {
    for (ClusterMap map : List.of(moving(), ClusterMap.UNKNOWN)) {
      ByteBuffer bytes = MapCodec.encode(map);
      ByteBuffer larger =
          ByteBuffer.allocate(bytes.capacity() + 9).put(5, bytes, 0, bytes.capacity());
      assertEquals(map, MapCodec.decodeMap(larger, 5, bytes.capacity()));
    }
    for (MapChange change : CHANGES) {
      ByteBuffer bytes = MapCodec.encode(change);
      assertEquals(change, MapCodec.decodeChange(bytes, 0, bytes.capacity()));
    }
    ClusterMap risen =
        moving().withLevel(2).with(ClusterIdentity.NONE.renewed(-1, 3).renewed(12, 300));
    MapReport report = new MapReport(77, 300, List.of(1, 301), risen, OPINIONS, 3);
    ByteBuffer bytes = MapCodec.encode(report);
    assertEquals(report, MapCodec.decodeReport(bytes, 0, bytes.capacity()));
  }

  @Test
  void theBytesAreThoseOfTheDocumentation() {
    ClusterMap map = ClusterMap.ofFounders(List.of(new Member(1, "a:1")), 1);
    assertEquals(
        "01 01 ffff03 0403e0a712 0b 0a0103613a310096010000 12 080002050100020501 080002050100020501"
                .replace(" ", "")
            + "04",
        HexFormat.of().formatHex(MapCodec.encode(map).array()));
    assertEquals(
        List.of(1, 2, 3, 4, 5, 6, 10, 5, 11),
        CHANGES.stream().map(change -> (int) MapCodec.encode(change).get(0)).toList());
    assertEquals("[ALIVE, SUSPECT, DEAD]", Arrays.toString(Opinion.State.values()));
    assertEquals("[MEMBER, LEAVING, LOST]", Arrays.toString(ServerRow.State.values()));
    assertEquals(
        "[FOUNDED, COPIES, LEAVING, LOST, DEAD, ZONES, SHARE]",
        Arrays.toString(Assignment.Reason.values()));
  }

  @Test
  void fieldsAndTablesOfALaterVersionAreSkippedInAMapButNotInAChange() {
    assertEquals(
        ClusterMap.ofFounders(List.of(new Member(1, "a:1")), 0),
        mapOf(
            "01 01 ffff03 0803e0a71200000077 0d 0c0103613a3100960100000077 0a 09000205010002050177"
                + " 04 0100 0400000077 03000077 0177"));
    assertNull(MapCodec.decodeChange(ByteBuffer.wrap(new byte[] {2, 4, 0}), 0, 3));
  }

  @Test
  void aPolicyKeepsItsVoters() {
    ClusterMap map =
        ClusterMap.ofFounders(THREE, 1).with(new ClusterMap.Policy(5, 1000, 2, 0, List.of(1, 3)));
    ByteBuffer bytes = MapCodec.encode(map);
    assertEquals(map, MapCodec.decodeMap(bytes, 0, bytes.capacity()));
  }

  @Test
  void aThousandPartitionsThatHaveAllMovedTakeLessThan32KiB() {
    ClusterMap map = ClusterMap.ofFounders(THREE, 1024);
    for (int group = 1; group <= 1024; group++) {
      long id = map.highestReplica();
      List<Row> rows = List.of(Row.voter(1, id + 1), Row.voter(2, id + 2), Row.voter(3, id + 3));
      map =
          map.with(
              new Assignment(
                  group, rows, new Configuration(2_000_000, rows), Assignment.Reason.SHARE));
    }
    assertTrue(MapCodec.encode(map).capacity() < 32 * 1024);
  }

  @Test
  void bytesThatAreCutOffAreMalformed() {
    ByteBuffer map = MapCodec.encode(moving().withLevel(0)); // it has no optional field
    for (int length = -1; length < map.capacity(); length++) {
      assertNull(MapCodec.decodeMap(map, 0, length));
    }
    assertNull(MapCodec.decodeMap(map, 1, map.capacity()));
    for (MapChange change : CHANGES) {
      ByteBuffer bytes = MapCodec.encode(change);
      for (int length = 0; length < bytes.capacity(); length++) {
        assertNull(MapCodec.decodeChange(bytes, 0, length));
      }
    }
  }

  @Test
  void noDamagedChangeThrowsOrMakesAMapThatCannotBeRead() {
    Prng random = new Prng(1);
    for (int i = 0; i < 20_000; i++) {
      ByteBuffer bytes = damaged(MapCodec.encode(CHANGES.get(i % CHANGES.size())), random);
      MapChange change = MapCodec.decodeChange(bytes, 0, bytes.capacity());
      if (change != null) {
        MapRules.Verdict verdict = MapRules.apply(moving(), change, server -> Liveness.SILENT);
        assertTrue(verdict.refusal().chars().allMatch(c -> c >= ' ' && c <= '~'));
        ByteBuffer map = MapCodec.encode(verdict.map());
        assertEquals(verdict.map(), MapCodec.decodeMap(map, 0, map.capacity()));
      }
    }
  }

  @Test
  void noDamagedReportThrows() {
    Prng random = new Prng(2);
    int malformed = 0;
    for (int i = 0; i < 10_000; i++) {
      ByteBuffer bytes =
          damaged(MapCodec.encode(new MapReport(9, 1, List.of(2), moving(), OPINIONS, 0)), random);
      malformed += MapCodec.decodeReport(bytes, 0, bytes.capacity()) == null ? 1 : 0;
    }
    assertTrue(malformed > 0);
  }

  private static ByteBuffer damaged(ByteBuffer bytes, Prng random) {
    do {
      bytes.put((int) random.below(bytes.capacity()), (byte) random.next());
    } while (random.chance(1, 2));
    return bytes;
  }
}
