package io.apexkv.sim.feature.keyspaces;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.apexkv.kernel.map.Horizons;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.sim.feature.keyspaces.StampedCall.Verb;
import io.apexkv.sim.feature.keyspaces.StampedCall.Wish;
import io.apexkv.sim.world.StoredWrite;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.WriteStamp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Each check of quorum keyspaces fails where it must, and excuses no more than the docs do. */
class KeyspaceOraclesTest {

  private static final String KEY = "k";

  private StampedHistory history = history(3, 2, 2);
  private long connections;

  private static StampedHistory history(int copies, int read, int write) {
    return new StampedHistory(new KeyspaceSettings("carts", copies, read, write, true, 100));
  }

  // All requests go to node 1, and the value of a PUT is its time.

  private static WriteStamp value(long time) {
    return new WriteStamp(time, 1 << 16);
  }

  private static WriteStamp tombstone(long time) {
    return new WriteStamp(time, 1 << 16 | 1);
  }

  private static String text(WriteStamp stamp) {
    return stamp.isEmpty() ? "" : "v" + stamp.time();
  }

  private static StoredWrite stored(WriteStamp stamp) {
    return new StoredWrite(1, false, KEY, stamp, text(stamp));
  }

  private StampedCall send(WriteStamp stamp) {
    Wish wish = new Wish(stamp.isEmpty() ? Verb.DEL : Verb.PUT, KEY, text(stamp));
    return history.sent(wish, 1, ++connections);
  }

  private StampedCall ask() {
    return history.sent(new Wish(Verb.GET, KEY, ""), 1, ++connections);
  }

  private void writeUnanswered(WriteStamp stamp) {
    send(stamp);
    history.stored(stored(stamp));
  }

  private StampedCall write(WriteStamp stamp) {
    StampedCall call = send(stamp);
    history.stored(stored(stamp));
    history.answered(call, stamp, false, "");
    return call;
  }

  private StampedCall read(WriteStamp stamp) {
    StampedCall call = ask();
    history.answered(call, stamp, false, text(stamp));
    return call;
  }

  private void assertFails(String... checks) {
    List<String> failed = new ArrayList<>();
    for (QuorumOracle oracle : QuorumOracle.all()) {
      try {
        oracle.check(history);
      } catch (Violation violation) {
        failed.add(violation.check());
      }
    }
    assertEquals(List.of(checks), failed);
  }

  private void assertPasses() {
    assertFails();
  }

  private void scan(String rest, WriteStamp... found) {
    List<QuorumScanPage.Item> items =
        List.of(found).stream()
            .map(stamp -> new QuorumScanPage.Item(KEY, stamp, text(stamp)))
            .toList();
    history.scanned(new QuorumScanPage("", "", false, 9, items, rest), 1, history.nextMoment());
  }

  @Test
  void aPageLeavesAKeyOutOnlyBehindItsEndOrAfterATombstone() {
    write(value(1));
    scan(KEY);
    scan("", value(1));
    writeUnanswered(tombstone(2));
    scan("");
    assertPasses();
    write(value(3));
    scan("");
    write(tombstone(4));
    assertFails("scanned-keys");
  }

  @Test
  void aPageBringsNoDeletedKeyBack() {
    write(value(1));
    write(tombstone(2));
    scan("", value(1));
    assertFails("scanned-keys");
  }

  @Test
  void aPageHasEachKeyOnce() {
    write(value(1));
    scan("", value(1), value(1));
    assertFails("scanned-keys");
  }

  @Test
  void noReadGoesBackBehindAPage() {
    write(value(1));
    writeUnanswered(value(2));
    scan("", value(2));
    assertPasses();
    read(value(1));
    assertFails("scanned-keys");
  }

  @Test
  void aReadMissesAnAcknowledgedWriteOnlyIfOneOfThemIsSloppy() {
    write(value(1));
    StampedCall write = write(value(2));
    StampedCall read = read(value(1));
    assertFails("newest");
    write.isSloppy = true;
    assertPasses();
    write.isSloppy = false;
    read.isSloppy = true;
    assertPasses();
  }

  @Test
  void aReadMayMissAWriteThatEndsAfterItBegan() {
    StampedCall read = ask();
    write(value(1));
    history.answered(read, WriteStamp.absent(0), false, "");
    assertPasses();
  }

  @Test
  void aStrictKeyspaceGivesNoSloppyAnswer() {
    history = new StampedHistory(new KeyspaceSettings("carts", 3, 2, 2, false, 100));
    write(value(1)).isSloppy = true;
    assertFails("newest");
  }

  @Test
  void toFindNothingNeedsANewerTombstoneThatIsForgotten() {
    writeUnanswered(tombstone(1));
    write(value(2));
    writeUnanswered(tombstone(6));
    read(WriteStamp.absent(5));
    assertFails("newest");
    writeUnanswered(tombstone(5));
    assertPasses();
  }

  @Test
  void aWriteIsLostOnlyWithAllItsDisks() {
    history.lostDisk();
    write(value(1));
    history.lostDisk();
    read(WriteStamp.absent(0));
    assertFails("newest");
    history.lostDisk();
    assertPasses();
  }

  @Test
  void readsGoBackOnlyIfTheyNeedNoCommonCopy() {
    goBack();
    assertFails("no-going-back");
    history = history(3, 1, 3);
    goBack();
    assertPasses();
  }

  private void goBack() {
    write(value(1));
    writeUnanswered(value(2));
    read(value(2));
    read(value(1));
  }

  @Test
  void aValueThatNobodyWroteIsFound() {
    read(value(1));
    assertFails("written");
  }

  @Test
  void aFailedWriteIsNeverStored() {
    history.failed(send(tombstone(1)));
    assertPasses();
    history.stored(stored(tombstone(1)));
    assertFails("written");
  }

  @Test
  void aWriteHasOneStamp() {
    writeUnanswered(value(1));
    history.stored(new StoredWrite(1, false, KEY, value(2), "v1"));
    assertFails("written");
  }

  @Test
  void aStampHasOneWrite() {
    write(value(1));
    history.answered(send(value(2)), value(1), false, "");
    assertFails("written");
  }

  @Test
  void aDeletedKeyComesBack() {
    write(value(1));
    write(tombstone(2));
    read(value(1));
    assertFails("no-return", "newest");
  }

  @Test
  void aSloppyDeletionHoldsOnceItsTimeIsForgotten() {
    write(value(1));
    write(tombstone(2)).isSloppy = true;
    read(value(1));
    assertPasses();
    StampedCall other = history.sent(new Wish(Verb.GET, "other", ""), 1, 0);
    history.answered(other, WriteStamp.absent(2), false, "");
    read(value(1));
    assertFails("no-return");
  }

  @Test
  void noValueAppearsFromATimeThatIsForgotten() {
    writeUnanswered(value(1));
    read(WriteStamp.absent(1));
    read(value(1));
    assertFails("no-return");
  }

  @Test
  void aPipelinedReadSeesTheWriteBeforeIt() {
    StampedCall write = send(value(1));
    connections--;
    read(WriteStamp.absent(0));
    history.answered(write, value(1), false, "");
    assertFails("key-order");
  }

  @Test
  void aPipelinedReadDoesNotSeeTheWriteAfterIt() {
    StampedCall read = ask();
    connections--;
    write(value(1));
    history.answered(read, value(1), false, "v1");
    assertFails("key-order");
  }

  @Test
  void theLaterWriteOfAConnectionIsNewer() {
    write(value(2));
    connections--;
    write(value(1));
    assertFails("key-order");
  }

  private static List<List<Integer>> everywhere(Integer... servers) {
    return Collections.nCopies(Keyspace.PARTITIONS, List.of(servers));
  }

  private Keyspace row(List<List<Integer>> next) {
    return new Keyspace(1, history.settings(), 1, everywhere(1, 2), next, Horizons.NONE);
  }

  private boolean areEqual(Map<Integer, List<StoredWrite>> servers) {
    return new EqualCopies().objection(history, row(everywhere(1, 2)), servers) == null;
  }

  @Test
  void copiesAreEqualAndHaveEvenASloppyWrite() {
    write(value(1));
    write(value(2)).isSloppy = true;
    List<StoredWrite> old = List.of(stored(value(1)));
    List<StoredWrite> right = List.of(stored(value(2)));
    List<StoredWrite> hint = List.of(new StoredWrite(1, true, KEY, value(2), "v2"));
    assertEquals(
        List.of(true, false, false, false, false, false),
        List.of(
            areEqual(Map.of(1, right, 2, right)),
            areEqual(Map.of(1, right, 2, old)),
            areEqual(Map.of(1, old, 2, old)),
            areEqual(Map.of()),
            areEqual(Map.of(1, right, 2, right, 3, right)),
            areEqual(Map.of(1, right, 2, hint))));
    Keyspace moving = row(everywhere(1, 3));
    assertNotNull(new EqualCopies().objection(history, moving, Map.of(1, right, 2, right)));
  }

  @Test
  void neitherTombstonesNorDroppedKeyspacesStay() {
    KeyspaceTable table = KeyspaceTable.NONE.with(row(everywhere(1, 2)));
    Forgotten forgotten = new Forgotten();
    assertNull(forgotten.objection(table, 1, List.of(stored(value(1)))));
    assertNotNull(forgotten.objection(table, 1, List.of(stored(tombstone(1)))));
    assertNotNull(forgotten.objection(table.without(1), 1, List.of(stored(value(1)))));
  }
}
