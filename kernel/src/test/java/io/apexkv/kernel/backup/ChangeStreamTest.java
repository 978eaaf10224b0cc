package io.apexkv.kernel.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ChangeStreamTest {
  private final HeapMemory memory = new HeapMemory(1);
  private final ChangeStream stream = new ChangeStream(memory, Knobs.DEFAULT);

  private ByteBuffer add(int version, int valueBytes) {
    ByteBuffer item = ByteBuffer.allocate(Items.bytes(4, valueBytes));
    Arrays.fill(item.array(), (byte) version);
    Items.begin(item, 0, ByteBuffer.allocate(4), 0, 4, valueBytes);
    stream.addItem(1024, version, item, 0, item.capacity());
    return item;
  }

  @ParameterizedTest
  @ValueSource(ints = {7, 4_096, 100_000})
  void recordsSurviveTheEndsOfChunksAndPieces(int pieceBytes) {
    List<ByteBuffer> sent = new ArrayList<>();
    List<ByteBuffer> received = new ArrayList<>();
    ChangeStreamReader reader = new ChangeStreamReader();
    var capture =
        reader.begin(
            1024,
            0,
            (_, item) ->
                received.add(KeySpan.copyOf(item.buffer(), item.item(), item.itemBytes())));
    for (int version = 1; version <= 200 || stream.backlogBytes() > 0; version++) {
      if (version <= 200) {
        sent.add(add(version, 31 * version));
        stream.addApplied(1024, version);
      }
      ByteBuffer piece = ByteBuffer.allocate(Math.min(pieceBytes, stream.backlogBytes()));
      stream.take(piece, 0, piece.capacity());
      reader.accept(piece);
    }
    assertEquals(sent, received);
    assertEquals(200, capture.version());
    assertEquals(0, memory.overflow());
  }

  @Test
  void aFullStreamClosesAndFreesItsMemory() {
    while (!stream.isClosed()) {
      add(1, 10_000);
      assertTrue(memory.overflow() <= ChangeStream.MAX_CHUNKS);
    }
    add(2, 1);
    assertEquals(0, stream.backlogBytes());
    assertEquals(0, memory.overflow());
  }
}
