package io.apexkv.kernel.raft;

import static io.apexkv.kernel.raft.Scenario.SECOND;
import static io.apexkv.kernel.raft.Scenario.THIRD;
import static io.apexkv.kernel.raft.Scenario.TIMEOUT;
import static io.apexkv.kernel.raft.Scenario.accept;
import static io.apexkv.kernel.raft.Scenario.append;
import static io.apexkv.kernel.raft.Scenario.appendCommitting;
import static io.apexkv.kernel.raft.Scenario.elected;
import static io.apexkv.kernel.raft.Scenario.refuse;
import static io.apexkv.kernel.raft.Scenario.withLog;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.SnapshotOffer;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What Raft does with snapshots (section 7), where the follower fetches and is not sent them. */
class SnapshotPaperTest {

  /** A leader whose log begins with entry 4, and whose snapshot ends with entry 3. */
  private static TestNode leader() {
    TestNode node = elected(withLog(3, 1, 1, 1, 2));
    accept(node, THIRD, 5);
    node.group(1).applied(5);
    node.transfer.index = 3;
    node.transfer.term = 1;
    node.groups.forgetTo(1, 3, 1);
    return node;
  }

  private static List<String> toSecond(TestNode node) {
    return node.flushed().stream().filter(each -> each.startsWith("2: ")).toList();
  }

  /** The leader of a term offers a snapshot that ends with an entry. */
  private static void offer(TestNode node, int leader, long term, long index, long indexTerm) {
    ByteBuffer body = ByteBuffer.allocate(SnapshotOffer.BYTES);
    node.transfer.index = index;
    node.transfer.term = indexTerm;
    node.transfer.putOffer(1, body, 0);
    node.group(1)
        .snapshots()
        .onOffer(node.nowNanos, node.from(leader), term, body, 0, SnapshotOffer.BYTES);
  }

  private static void arrived(TestNode node, long index, long term) {
    node.groups.snapshotArrived(node.nowNanos, 1, index, term, 70, Configuration.FIRST);
  }

  // The leader.

  @Test
  void aLeaderOffersItsSnapshotWhereTheNextEntriesAreGone() {
    TestNode node = leader();
    refuse(node, SECOND, 4, 1);
    assertEquals(List.of("2: APPEND term 3, after 3 of 1, commit 5, terms [2 3]"), toSecond(node));
    refuse(node, SECOND, 2, 1);
    assertEquals(List.of("2: SNAPSHOT term 3, last 3 of term 1"), toSecond(node));
    assertEquals(List.of(), toSecond(node));
  }

  @Test
  void anOfferIsRepeatedUntilTheFollowerHasTheState() {
    TestNode node = leader();
    refuse(node, SECOND, 2, 1);
    node.flush();
    node.elapse(TIMEOUT / 2);
    assertTrue(toSecond(node).contains("2: SNAPSHOT term 3, last 3 of term 1"));
    accept(node, SECOND, 3);
    assertEquals(List.of("2: APPEND term 3, after 3 of 1, commit 5, terms [2 3]"), toSecond(node));
  }

  @Test
  void aFollowerThatFallsBehindTheLogIsOfferedASnapshotToo() {
    TestNode node = leader();
    accept(node, SECOND, 5);
    for (int i = 0; i < 3; i++) {
      node.propose(1, 0);
    }
    node.flush();
    node.diskDone();
    accept(node, THIRD, 8);
    node.groups.forgetTo(1, 7, 3);
    node.transfer.index = 7;
    node.transfer.term = 3;
    node.reconnect(2); // what was under way is lost
    assertEquals(List.of("2: SNAPSHOT term 3, last 7 of term 3"), toSecond(node));
  }

  // The follower.

  @Test
  void aFollowerFetchesWhatItLacks() {
    TestNode node = withLog(3, 1, 1);
    offer(node, SECOND, 4, 9, 3);
    assertEquals(List.of("9 by 2"), node.transfer.offered);
    assertEquals(2, node.group(1).view().leaderReplica());
    node.flush();
    node.diskDone();
    assertEquals(List.of(), node.flushed(), "it has nothing to acknowledge yet");
  }

  @Test
  void whatAFollowerHasIsAcknowledgedAndNotFetched() {
    TestNode node = withLog(3, 1, 1, 1, 1);
    appendCommitting(node, SECOND, 1, 3, 1, 3, 0);
    node.flush();
    offer(node, THIRD, 2, 2, 1);
    node.flush();
    node.diskDone();
    assertEquals(List.of("3: APPEND_ANSWER term 2, accepted 2"), node.flushed());
    offer(node, THIRD, 2, 4, 1);
    assertEquals(
        List.of("3: APPEND_ANSWER term 2, accepted 4"),
        node.flushed(),
        "its log has the last entry, though nobody had said that it is committed");
    assertEquals(4, node.group(1).view().commitIndex());
    assertEquals(List.of(), node.transfer.offered);
  }

  @Test
  void anOfferOfAnEarlierTermIsAnsweredWithTheNewerOne() {
    TestNode node = withLog(3, 5);
    offer(node, SECOND, 4, 9, 3);
    assertEquals(List.of(), node.transfer.offered);
    assertEquals(List.of("2: APPEND_ANSWER term 5, refused, hint 0 of 0"), node.flushed());
  }

  /** Raft, section 7: "the follower discards its entire log". */
  @Test
  void aLogThatLacksTheSnapshotsLastEntryIsVoid() {
    TestNode node = withLog(3, 1, 2, 2, 2);
    offer(node, SECOND, 4, 3, 3);
    node.flush();
    node.diskDone();
    arrived(node, 3, 3);
    assertEquals(4, node.group(1).view().firstIndex());
    assertEquals(3, node.group(1).view().lastIndex());
    assertEquals(3, node.group(1).view().termAt(3));
    assertEquals(3, node.group(1).view().commitIndex());
    assertEquals(List.of("2: APPEND_ANSWER term 4, accepted 3"), node.flushed());
    append(node, SECOND, 4, 3, 3, 4);
    node.flush();
    node.diskDone();
    node.flush();
    node.diskDone();
    assertEquals(List.of("2: APPEND_ANSWER term 4, accepted 4"), node.flushed());
    assertEquals(3, node.disk.image(1).before, "the disk has been told");
    assertEquals(3, node.disk.image(1).termBefore);
    assertEquals(4, node.disk.image(1).lastIndex());
    assertEquals(4, node.disk.image(1).termAt(4));
  }

  /** Raft, section 7: "log entries following the snapshot are retained". */
  @Test
  void aLogThatHasTheSnapshotsLastEntryStays() {
    TestNode node = withLog(3, 1, 1);
    offer(node, SECOND, 3, 3, 1);
    append(node, THIRD, 4, 2, 1, 1, 1, 4); // another leader has the entries after all
    assertFalse(node.groups.lacks(1, 3, 1));
    arrived(node, 3, 1);
    assertEquals(1, node.group(1).view().firstIndex());
    assertEquals(5, node.group(1).view().lastIndex());
    assertEquals(3, node.group(1).view().commitIndex());
    node.flush();
    node.diskDone();
    assertEquals(List.of("3: APPEND_ANSWER term 4, accepted 5"), node.flushed());
  }

  /** Entries of the void log that are under way to the disk never count for the new one. */
  @Test
  void aWriteThatWasUnderWayDoesNotCountForTheNewLog() {
    TestNode node = withLog(3, 1);
    append(node, SECOND, 1, 1, 1, 1, 1, 1, 1);
    node.flush(); // the entries 2 to 5 are under way
    offer(node, THIRD, 4, 2, 3);
    arrived(node, 2, 3);
    append(node, THIRD, 4, 2, 3, 4, 4);
    node.diskDone();
    assertEquals(2, node.group(1).view().durableIndex());
    node.flush();
    node.diskDone();
    assertEquals(List.of("3: APPEND_ANSWER term 4, accepted 4"), node.flushed());
  }

  @Test
  void aReplicaBehindASnapshotVotesByItsLastEntry() {
    TestNode node = withLog(3, 1);
    offer(node, SECOND, 4, 9, 3);
    arrived(node, 9, 3);
    node.flush();
    node.diskDone();
    node.elapse(2 * TIMEOUT);
    assertTrue(node.flushed().contains("2: PRE_VOTE term 5, last 9 of term 3"));
  }
}
