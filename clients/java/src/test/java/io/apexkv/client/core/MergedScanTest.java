package io.apexkv.client.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The client's side of scans: merging groups, choosing them, and reading pages. */
class MergedScanTest {

  private final Prng prng = new Prng(1);
  private final List<String> keys = IntStream.range(1000, 3000).mapToObj(i -> "k" + i).toList();
  private Placement placement = Placement.dealt(5);
  private int pagesAsked;
  private boolean isFlaky;

  /** A server. A flaky one fails, cuts pages short, and sends empty ones. */
  private Supplier<Page> ask(long group, Scan scan) {
    pagesAsked++;
    ByteBuffer payload = ByteBuffer.allocate(scan.payloadBytes());
    scan.encode(group, payload);
    ScanRange range = new ScanRange();
    assertNull(range.parse(payload, 0, payload.capacity()));
    List<KeyValue> found = new ArrayList<>();
    for (String text : range.isBackwards() ? keys.reversed() : keys) {
      ByteBuffer key = ByteBuffer.wrap(text.getBytes(UTF_8));
      if (placement.groupOf(key, 0, 5) == group
          && !range.isBelow(key, 0, 5)
          && !range.isAbove(key, 0, 5)) {
        found.add(new KeyValue(key.array(), new byte[0], 0, 0));
      }
    }
    int count = Math.min(found.size(), isFlaky ? (int) prng.below(9) : range.limit());
    byte[] rest = new byte[0];
    if (count < found.size()) {
      rest = (found.get(count).keyText() + (range.isBackwards() ? "\0" : "")).getBytes(UTF_8);
    }
    Page page = new Page(found.subList(0, count), 1, rest);
    boolean fails = isFlaky && prng.chance(1, 5);
    return () -> {
      if (fails) {
        throw new IllegalStateException("no answer");
      }
      return page;
    };
  }

  private MergedScan merged(Scan scan) {
    return new MergedScan(scan, scan.groups(placement), this::ask);
  }

  private List<String> read(Scan scan) {
    MergedScan merged = merged(scan);
    List<String> read = new ArrayList<>();
    while (true) {
      try {
        if (!merged.hasNext()) {
          return read;
        }
        read.add(merged.next().keyText());
      } catch (IllegalStateException noAnswer) {
        assertTrue(isFlaky);
      }
    }
  }

  @Test
  void groupsAreMergedInBothDirectionsThoughPagesAreEmptyOrFail() {
    for (int groups : new int[] {1, 5, 70}) {
      placement = Placement.dealt(groups);
      isFlaky = groups == 5;
      assertEquals(keys, read(Scan.all()));
      assertEquals(keys.subList(0, 1000).reversed(), read(Scan.prefix("k1").backwards()));
      assertEquals(keys.subList(500, 1100), read(Scan.range("k15", "k25").limit(600)));
    }
  }

  @Test
  void noPageIsAskedForBeforeItIsNeeded() {
    MergedScan merged = merged(Scan.all().limit(2));
    assertEquals(0, pagesAsked);
    assertEquals("k1000k1001", merged.next().keyText() + merged.next().keyText());
    assertFalse(merged.hasNext());
    assertEquals(5, pagesAsked);
  }

  @Test
  void aPrefixWithAWholeTagHasOneGroup() {
    long group = placement.groupOf(ByteBuffer.wrap("x{42}y".getBytes(UTF_8)), 0, 6);
    assertEquals(List.of(group), Scan.prefix("order:{42}").groups(placement));
    for (String prefix : List.of("", "order:{42", "{}{42}", "}{")) {
      assertEquals(
          LongStream.rangeClosed(1, 5).boxed().toList(), Scan.prefix(prefix).groups(placement));
    }
    assertEquals(List.of(3L, 7L), Scan.all().groups(new Placement(new long[] {7, 3, 7})));
  }

  @Test
  void whatCannotBeSentIsRefusedAtOnce() {
    assertThrows(IllegalArgumentException.class, () -> Scan.all().limit(0));
    assertThrows(IllegalArgumentException.class, () -> Scan.prefix(new byte[4097]));
    assertThrows(IllegalArgumentException.class, () -> ClientRequest.scan(0, Scan.all()));
  }

  @Test
  void aDamagedPageIsRefusedOrReadButThrowsNothing() {
    ByteBuffer good = ByteBuffer.allocate(44).putLong(9).put((byte) ScanRange.VALUES).putInt(1);
    good.putInt(1).put((byte) 'k').putLong(7).putLong(3).putInt(1).put((byte) 'v');
    good.putInt(1).put((byte) 'l');
    Page page = PageCodec.decode(good, 0, 44);
    assertNotNull(page);
    assertEquals("[k = v]", String.valueOf(page == null ? null : page.items()));
    for (int length = 0; length < 44; length++) {
      assertNull(PageCodec.decode(good, 0, length));
    }
    int refused = 0;
    for (int i = 0; i < 10_000; i++) {
      byte[] bytes = good.array().clone();
      bytes[(int) prng.below(44)] = (byte) prng.next();
      refused += PageCodec.decode(ByteBuffer.wrap(bytes), 0, 44) == null ? 1 : 0;
    }
    assertTrue(refused > 1000);
  }
}
