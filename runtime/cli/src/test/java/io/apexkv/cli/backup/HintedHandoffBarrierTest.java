package io.apexkv.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When a scan can be trusted to see sloppy writes. Servers 1, 2 and 3 have all copies. */
class HintedHandoffBarrierTest {

  private static final KeyspaceReport QUIET = report(0, 7);

  private final Keyspace carts = keyspace(true);

  private static Keyspace keyspace(boolean isSloppy) {
    List<List<Integer>> copies = Collections.nCopies(Keyspace.PARTITIONS, List.of(1, 2, 3));
    return Keyspace.unplaced(1, new KeyspaceSettings("carts", 3, 2, 2, isSloppy, 500))
        .placed(copies, copies);
  }

  private static HintedHandoffBarrier among(int servers, Keyspace keyspace) {
    List<Member> members =
        IntStream.rangeClosed(1, servers).mapToObj(id -> new Member(id, "host:" + id)).toList();
    return new HintedHandoffBarrier(ClusterMap.ofFounders(members, 1), keyspace);
  }

  private static KeyspaceReport report(long hints, long digest) {
    Holding.Steps steps = new Holding.Steps(true, false, false, 0, 0);
    List<Long> digests = Collections.nCopies(Keyspace.PARTITIONS, digest);
    Holding holding = new Holding(1, 1, steps, 0, 0, 0, hints, 0, digests);
    return new KeyspaceReport(0, 0, List.of(holding), KeyspaceReport.Counts.NONE, List.of());
  }

  private KeyspaceState state(Map<Integer, KeyspaceReport> reports) {
    return new KeyspaceState(carts, reports);
  }

  @Test
  void eachServerMustOnceBeWithoutHints() {
    HintedHandoffBarrier writes = among(4, carts);
    assertEquals(
        "2 hints could not be delivered yet",
        writes.doubt(state(Map.of(1, QUIET, 2, QUIET, 3, QUIET, 4, report(2, 0)))));
    assertNull(writes.doubt(state(Map.of(1, report(5, 1), 4, QUIET))));
  }

  @Test
  void oneSilentServerHidesNoWriteIfTheOtherCopiesAreEqual() {
    HintedHandoffBarrier writes = among(4, carts);
    String doubt = "server 4 did not answer, and may have hints";
    assertEquals(doubt, writes.doubt(state(Map.of(1, report(0, 8), 2, QUIET, 3, QUIET))));
    assertEquals(doubt, writes.doubt(state(Map.of(2, QUIET, 3, QUIET))));
    assertNull(writes.doubt(state(Map.of(1, QUIET, 2, QUIET, 3, QUIET))));
  }

  @Test
  void twoSilentServersMayHaveAWriteToThemselves() {
    assertEquals(
        "servers 4 and 5 did not answer, and may have hints",
        among(5, carts).doubt(state(Map.of(1, QUIET, 2, QUIET, 3, QUIET))));
  }

  @Test
  void withoutStandInsNothingIsInDoubt() {
    assertNull(among(3, carts).doubt(state(Map.of())));
    assertNull(among(5, keyspace(false)).doubt(state(Map.of())));
  }
}
