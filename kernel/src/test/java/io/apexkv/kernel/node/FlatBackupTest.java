package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.SnapshotOffer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A client that knows no tables gets a snapshot without them. */
final class FlatBackupTest {
  private static final int BODY = ClientFrame.HEADER_BYTES;
  private static final int PIECE_BYTES = Sectors.payloadCapacity(4 * Sectors.BLOCK_BYTES);

  private record Offer(long sequence, SnapshotHeader header) {}

  private final MiniCluster cluster = new MiniCluster(1, 1);
  private final MiniClient client;

  /** By version: a key and its value, which is null for a deletion. */
  private final TreeMap<Long, String[]> writes = new TreeMap<>();

  private final Random random = new Random(1);

  FlatBackupTest() {
    cluster.spill(new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, 16 << 10));
    client = MiniClient.ordered(cluster, cluster.elect(1), 1);
    for (int i = 0; i < 600; i++) {
      write();
    }
  }

  private long version() {
    return cluster.server(1).kernel.view(1).appliedIndex();
  }

  private void write() {
    String key = "k" + random.nextInt(300);
    String value = random.nextInt(4) == 0 ? null : "v".repeat(1 + random.nextInt(2000));
    String kind = key.endsWith("7") ? "GRANT " : "PUT ";
    MiniClient.assertBegins(
        "THEN",
        MiniTransaction.run(
            client, value == null ? "DEL " + key : kind + key + " " + value + " #3600000"));
    writes.put(version(), new String[] {key, value});
  }

  private Offer save() {
    long version = version();
    for (int i = 0; i < 2_000; i++) {
      client.send(ClientCommand.SAVE_SNAPSHOT, new Payload().u64(1).u64(version));
      ByteBuffer answer = client.frame();
      if (ClientFrame.command(answer, 0) == ClientAnswer.SNAPSHOT) {
        SnapshotHeader header = SnapshotHeader.decode(answer, BODY + SnapshotOffer.HEADER_AT);
        assertTrue(Objects.requireNonNull(header).index() >= version);
        return new Offer(SnapshotOffer.sequence(answer, BODY), header);
      }
      assertEquals("NOT_FOUND", MiniClient.text(answer));
      write();
    }
    throw new AssertionError("no snapshot");
  }

  private ByteBuffer piece(Offer offer, long offset) {
    client.send(
        ClientCommand.FETCH_SNAPSHOT,
        new Payload().u64(1).u64(offer.sequence()).u64(offset).u64(PIECE_BYTES));
    return client.frame().position(BODY);
  }

  private ByteBuffer fetch(Offer offer) {
    ByteBuffer payload = ByteBuffer.allocate((int) offer.header().payloadBytes());
    while (payload.hasRemaining()) {
      ByteBuffer piece = piece(offer, payload.position());
      assertTrue(piece.hasRemaining());
      payload.put(piece);
      write();
    }
    return payload.flip();
  }

  private void assertIsTheStateOfItsIndex(SnapshotHeader header, ByteBuffer payload) {
    Map<String, String> expected = new TreeMap<>();
    writes
        .headMap(header.index(), true)
        .values()
        .forEach(write -> expected.put(write[0], write[1]));
    expected.values().removeIf(Objects::isNull);
    Map<String, String> found = new TreeMap<>();
    long digest = 0;
    for (int at = 0; at < payload.limit(); at += Items.bytes(payload, at)) {
      found.put(
          text(payload, at + Items.HEADER_BYTES, Items.keyLength(payload, at)),
          text(payload, Items.valueOffset(payload, at), Items.valueLength(payload, at)));
      digest += Items.digest(payload, at);
    }
    assertEquals(expected, found);
    assertEquals(found.size(), header.items());
    assertEquals(SnapshotHeader.digest(digest, 0), header.digest());
    assertEquals(new Crc().of(payload, 0, payload.limit()), header.crc());
  }

  private static String text(ByteBuffer buffer, int offset, int length) {
    return StandardCharsets.US_ASCII.decode(buffer.slice(offset, length)).toString();
  }

  @Test
  void itHasOneStateThoughWritesGoOnAndTheNextBackupHasANewerOne() {
    for (int backup = 0; backup < 3; backup++) {
      Offer offer = save();
      assertIsTheStateOfItsIndex(offer.header(), fetch(offer));
    }
    cluster.assertNobodyHalted();
  }

  @Test
  void piecesMayBeAskedForInAnyOrder() {
    Offer offer = save();
    ByteBuffer third = piece(offer, 2L * PIECE_BYTES);
    assertEquals(third, piece(offer, 2L * PIECE_BYTES));
    assertEquals(third, fetch(offer).slice(2 * PIECE_BYTES, PIECE_BYTES));
    assertEquals("NOT_FOUND", MiniClient.text(piece(offer, 1000L * PIECE_BYTES).position(0)));
  }

  @Test
  void aSecondClientWaitsForItsTurn() {
    Offer offer = save();
    MiniClient other = MiniClient.ordered(cluster, cluster.server(1), 2);
    Payload wish = new Payload().u64(1).u64(version());
    assertEquals("NOT_FOUND", other.ask(ClientCommand.SAVE_SNAPSHOT, wish));
    assertEquals("NOT_FOUND", other.ask(ClientCommand.SAVE_SNAPSHOT, new Payload().u64(1).u64(1)));
    assertIsTheStateOfItsIndex(offer.header(), fetch(offer));
    other.send(ClientCommand.SAVE_SNAPSHOT, new Payload().u64(1).u64(1));
    assertEquals(ClientAnswer.SNAPSHOT, ClientFrame.command(other.frame(), 0));
  }

  /** The failed spill has marked the leased keys, which the next one leaves out. */
  @Test
  void aCopyThatFindsNoRoomLosesNoLeasedKey() {
    MiniServer server = cluster.server(1);
    cluster.run(100);
    for (int refused = 0; refused < 6; refused++) {
      MiniClient.assertBegins(
          "THEN", MiniTransaction.run(client, "GRANT a-lease" + refused + " - #3600000"));
      client.write("a-plain", "v");
      server.tableSyncsUntilFull = refused % 3;
      String answer = "NOT_FOUND";
      for (int i = 0; i < 200 && answer.equals("NOT_FOUND"); i++) {
        answer = client.ask(ClientCommand.SAVE_SNAPSHOT, new Payload().u64(1).u64(version()));
      }
      server.tableSyncsUntilFull = Integer.MAX_VALUE;
      for (int i = 0; i < 40; i++) {
        write();
      }
      cluster.run(200);
      assertEquals("-", client.read("a-lease" + refused));
    }
  }

  @Test
  void itsTablesGoWhenItsClientHasGone() {
    Offer offer = save();
    for (int key = 0; key < 300; key++) {
      MiniTransaction.run(client, "DEL k" + key);
    }
    cluster.await(() -> cluster.server(1).bytesOf(FileId.Kind.TABLE) < 100_000, "the tables go");
    assertEquals("NOT_FOUND", MiniClient.text(piece(offer, 0).position(0)));
  }
}
