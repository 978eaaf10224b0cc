package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.SnapshotOffer;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** What a client needs for a backup, and what it can't do to a node with these requests. */
final class BackupRequestsTest {

  private static final int BLOCK_PAYLOAD = Sectors.payloadCapacity(Sectors.BLOCK_BYTES);

  private static final Limits LIMITS =
      Configs.SMALL
          .but()
          .walSegmentBytes(64 << 10)
          .keptLogBytes(256 << 10)
          .logBudgetBytes(1 << 20)
          .build();

  private record Offer(long sequence, SnapshotHeader header) {}

  private final MiniCluster cluster = new MiniCluster(3, 1, LIMITS);
  private final MiniServer leader = cluster.elect(1);
  private final MiniServer follower = cluster.follower(1);
  private final MiniClient client = MiniClient.ordered(cluster, leader, 1);

  private static void write(MiniClient by, int keys) {
    for (int i = 0; i < keys; i++) {
      by.write("k" + i, "v".repeat(1_000));
    }
  }

  private static long readIndex(MiniClient by) {
    by.send(ClientCommand.READ_INDEX, new Payload().u64(1));
    return index(by.frame());
  }

  private static long index(ByteBuffer answer) {
    assertEquals(ClientAnswer.INDEX, ClientFrame.command(answer, 0), MiniClient.text(answer));
    return answer.getLong(ClientFrame.HEADER_BYTES);
  }

  private static ByteBuffer askToSave(MiniClient by, long index) {
    by.send(ClientCommand.SAVE_SNAPSHOT, MiniClient.saving(1, index));
    return by.frame();
  }

  private static Offer save(MiniClient by) {
    long index = readIndex(by);
    for (int i = 0; i < 2_000; i++) {
      ByteBuffer answer = askToSave(by, index);
      if (ClientFrame.command(answer, 0) == ClientAnswer.SNAPSHOT) {
        int body = ClientFrame.HEADER_BYTES;
        SnapshotHeader header = SnapshotHeader.decode(answer, body + SnapshotOffer.HEADER_AT);
        return new Offer(SnapshotOffer.sequence(answer, body), Objects.requireNonNull(header));
      }
    }
    throw new AssertionError("no snapshot");
  }

  private static Payload piece(long group, long sequence, long offset) {
    return new Payload().u64(group).u64(sequence).u64(offset).u64(BLOCK_PAYLOAD);
  }

  private boolean isStillThere(Offer offer) {
    client.send(ClientCommand.FETCH_SNAPSHOT, piece(1, offer.sequence(), 0));
    return ClientFrame.command(client.frame(), 0) == ClientAnswer.PIECE;
  }

  @Test
  void aFollowerGivesEveryAcknowledgedWriteThoughItHasAnOlderSnapshot() {
    MiniClient backup = MiniClient.ordered(cluster, follower, 2);
    assertEquals(0, save(backup).header().items());
    write(client, 30);
    Offer offer = save(backup);
    assertEquals(30, offer.header().items());

    Crc crc = new Crc().begin();
    for (long at = 0; at < offer.header().payloadBytes(); at += BLOCK_PAYLOAD) {
      write(client, 3);
      backup.send(ClientCommand.FETCH_SNAPSHOT, piece(1, offer.sequence(), at));
      ByteBuffer answer = backup.frame();
      crc.add(answer, ClientFrame.HEADER_BYTES, ClientFrame.payloadBytes(answer, 0));
    }
    assertEquals(offer.header().crc(), crc.value());
  }

  @Test
  void aLeaderThatIsCutOffTellsNoIndexAndGivesNoOlderSnapshot() {
    save(client);
    cluster.isolate(leader);
    client.send(ClientCommand.READ_INDEX, new Payload().u64(1));
    MiniClient atNext = MiniClient.ordered(cluster, cluster.electAnother(1, leader), 2);
    write(atNext, 5);
    long index = readIndex(atNext);
    assertFalse(client.hasAnswer());
    String refusal = MiniClient.text(askToSave(new MiniClient(cluster, leader, 3), index));
    assertEquals("BUSY: this node has not applied entry " + index + " yet", refusal);

    cluster.healAll();
    assertEquals(index, index(client.frame()), "the next leader answers");
  }

  @Test
  void aClientThatNeverStopsFetchingDoesNotFillTheLog() {
    write(client, 10);
    Offer offer = save(client);
    int rounds = 0;
    while (isStillThere(offer)) {
      write(client, 1);
      rounds++;
    }
    assertTrue(rounds > 128, "it stayed for half of the budget at least: " + rounds);
    write(client, 300);
  }

  @Test
  void aSecondBackupWaitsForTheFirstButNotForEver() {
    write(client, 10);
    Offer first = save(client);
    write(client, 11);
    long index = readIndex(client);
    int fetches = 0;
    while (MiniClient.text(askToSave(client, index)).equals("NOT_FOUND") && isStillThere(first)) {
      assertTrue(++fetches < 500, "the first one fetches the same again and again");
    }
    assertTrue(fetches > 20, "only " + fetches);
    assertEquals(11, save(client).header().items());
    assertFalse(isStillThere(first));
  }

  @Test
  void aClientCannotReplaceSnapshotsFasterThanPeersBeginToFetchThem() {
    for (int i = 0; i < 30; i++) {
      write(client, 1);
      askToSave(client, readIndex(client));
    }
    assertEquals(1, leader.traced("SNAPSHOT_WRITTEN 1"));
  }

  @Test
  void onlyAFewPiecesWaitAndTheirClientMayLeave() {
    write(client, 10);
    Offer offer = save(client);
    MiniClient greedy = new MiniClient(cluster, leader, 2);
    for (int i = 0; i < 100; i++) {
      greedy.send(ClientCommand.FETCH_SNAPSHOT, piece(1, offer.sequence(), 0));
    }
    for (int i = 16; i < 100; i++) {
      assertEquals("BUSY: too many clients wait for pieces of snapshots", greedy.text());
    }
    greedy.close();
    cluster.run(50);
    assertTrue(isStillThere(offer));
  }

  @Test
  void aNodeWithoutRoomForTheSnapshotSaysSoAndServesOn() {
    write(client, 5);
    leader.largestFileBytes = 0;
    long index = readIndex(client);
    askToSave(client, index);
    cluster.run(10);
    assertTrue(MiniClient.text(askToSave(client, index)).contains("no disk space"));
    leader.largestFileBytes = Long.MAX_VALUE;
    assertEquals(5, save(client).header().items());
  }

  @Test
  void wrongRequestsStopNothing() {
    write(client, 10);
    long sequence = save(client).sequence();
    int fetch = ClientCommand.FETCH_SNAPSHOT;
    expect("MALFORMED", ClientCommand.READ_INDEX, new Payload());
    expect("WRONG_GROUP", ClientCommand.READ_INDEX, new Payload().u64(0));
    expect("MALFORMED", ClientCommand.SAVE_SNAPSHOT, new Payload().u64(1));
    expect("MALFORMED", ClientCommand.SAVE_SNAPSHOT, new Payload().u64(1).u64(1));
    expect("MALFORMED", ClientCommand.SAVE_SNAPSHOT, MiniClient.saving(1, 0));
    expect("WRONG_GROUP", ClientCommand.SAVE_SNAPSHOT, MiniClient.saving(-1, 1));
    expect("BUSY", ClientCommand.SAVE_SNAPSHOT, MiniClient.saving(1, Long.MAX_VALUE));
    expect("MALFORMED", fetch, new Payload());
    expect("MALFORMED", fetch, piece(1, sequence, 1));
    expect("MALFORMED", fetch, piece(1, sequence, -BLOCK_PAYLOAD));
    expect("WRONG_GROUP", fetch, piece(Long.MIN_VALUE, sequence, 0));
    expect("NOT_FOUND", fetch, piece(1, sequence + 1, 0));
    expect("NOT_FOUND", fetch, piece(1, sequence, (long) BLOCK_PAYLOAD << 50));
    assertEquals("", leader.halted);
  }

  private void expect(String word, int command, Payload payload) {
    String answer = client.ask(command, payload);
    assertTrue(answer.startsWith(word), answer);
  }
}
