package io.apexkv.kernel.txn;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.HiddenKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SlicerTest {

  private final Config config =
      Configs.of(1, 1, 1, Configs.SMALL, new HeapMemory(HeapMemory.CHUNK_BYTES, 4096));
  private final ByteBuffer text = ByteBuffer.allocate(32 << 10);

  private void add(ClauseKind kind, ByteBuffer key, int valueBytes) {
    text.putInt(key.capacity()).put(key.slice(0, key.capacity()));
    text.put((byte) (kind.compares() ? Clauses.IF : Clauses.THEN)).put((byte) kind.code());
    text.putLong(0).putInt(valueBytes).put(new byte[valueBytes]);
  }

  private static ByteBuffer key(String name) {
    return ByteBuffer.wrap(name.getBytes(US_ASCII));
  }

  private String cut(int sliceClauses) {
    Clauses clauses = new Clauses();
    assertNull(clauses.parse(text, 0, text.position(), Integer.MAX_VALUE));
    var all = new ArrayList<>(IntStream.range(0, clauses.count()).boxed().toList());
    Knobs knobs = Knobs.DEFAULT.with(Knob.TXN_SLICE_CLAUSES, sliceClauses);
    return new Slicer(config.with(knobs), new BitSet()).cut(clauses, 1, all).toString();
  }

  @Test
  void slicesAscendByKeyAndKeepAKeysClausesTogetherInOrder() {
    List.of("d", "b", "c", "b", "a", "b").forEach(name -> add(ClauseKind.DEL, key(name), 0));
    assertEquals("[[4], [1, 3, 5], [0, 2]]", cut(2));
    assertEquals("[[0, 1, 2, 3, 4, 5]]", cut(6));
  }

  @Test
  void aMarkSharesTheSliceOfItsKey() {
    HiddenKeys names = new HiddenKeys(config.placement(), 1);
    add(ClauseKind.PRESENT, names.markOf(key("a"), 0, 1), 0);
    add(ClauseKind.PRESENT, names.markOf(key("unnamed"), 0, 7), 0);
    add(ClauseKind.ABSENT, key("a"), 0);
    add(ClauseKind.DEL, key("b"), 0);
    assertEquals("[[0, 2], [3], [1]]", cut(1));
  }

  @Test
  void aSliceFitsOneValue() {
    add(ClauseKind.PUT, key("a"), 4000);
    add(ClauseKind.PUT, key("b"), 4000);
    add(ClauseKind.PUT, key("c"), 4000);
    assertEquals("[[0, 1], [2]]", cut(64));
    add(ClauseKind.PERSIST, key("a"), 0);
    add(ClauseKind.PERSIST, key("b"), 0);
    assertEquals("[[0, 3], [1, 2, 4]]", cut(64));
  }
}
